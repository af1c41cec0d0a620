//SOURCES CheckedClusters.java
//SOURCES ClusterCheck.java
//SOURCES HealthWait.java
//SOURCES QuorumSummary.java

/** Checks the volumes and backup stores of clusters, for verify-quorum-volumes. */
package scripts.quorum;
