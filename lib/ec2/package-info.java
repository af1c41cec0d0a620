//SOURCES Admission.java
//SOURCES ClusterSearch.java
//SOURCES Ec2Queries.java
//SOURCES Ec2Writer.java
//SOURCES LabelFallback.java
//SOURCES TimePrefixes.java

/**
 * The one class that reads EC2 and the one class that writes to it. Replies become the records of
 * {@code cluster}.
 */
package ec2;
