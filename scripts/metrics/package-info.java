//SOURCES SetMetrics.java

/** The Prometheus metrics of verify-snapshots. */
package scripts.metrics;
