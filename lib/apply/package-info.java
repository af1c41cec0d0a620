//SOURCES VolumeChanges.java

/**
 * Applies the plans of restore-volume and fix-tags, and reports the next step. It joins {@code
 * change} and {@code steps}, because other commands need only one of the two.
 */
package apply;
