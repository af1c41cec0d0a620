//SOURCES ClusterSearch.java
//SOURCES Ec2Queries.java
//SOURCES Ec2Writer.java
//SOURCES EtcdSnapshots.java
//SOURCES LabelFallback.java

/**
 * The one class that reads EC2 and the one class that writes to it. Replies become the records of
 * {@code cluster}.
 */
package ec2;
