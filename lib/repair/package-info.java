//SOURCES TagChanger.java
//SOURCES VolumeCommand.java

/** What fix-tags and restore-volume share: they carry out the proposals of {@code restore}. */
package repair;
