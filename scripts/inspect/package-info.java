//SOURCES ImageForm.java
//SOURCES Logs.java

/** The JSON, table and HTML views of inspect-snapshot. */
package scripts.inspect;
