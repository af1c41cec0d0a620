//SOURCES CheckedCluster.java
//SOURCES CurrentVolumes.java
//SOURCES FreshnessCheck.java
//SOURCES FreshnessReport.java
//SOURCES FreshnessView.java
//SOURCES KeyCheck.java
//SOURCES MissingVolumes.java
//SOURCES OtherToolCheck.java
//SOURCES Survey.java
//DEPS tools.jackson.core:jackson-databind:3.3.1

/**
 * The steps of verify-snapshots: which snapshot sets each cluster needs, and whether it has them.
 */
package scripts.freshness;
