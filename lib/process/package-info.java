//SOURCES Clock.java
//SOURCES Daemon.java
//SOURCES Stop.java

/** The clock, interruption by signals, and background threads. */
package process;
