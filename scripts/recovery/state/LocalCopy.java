package scripts.recovery.state;

import image.DatabaseFile;

import java.nio.file.Path;

/**
 * A verified copy of a backup or of a snapshot's data, on this machine.
 *
 * @param path a compressed etcd snapshot, or a folder with a member's files
 * @param version of the etcd that wrote it
 * @param bytes its size when it is unpacked
 */
public record LocalCopy(Path path, String version, long bytes, DatabaseFile contents) {}
