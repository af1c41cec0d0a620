package scripts.export;

import data.LocalRecords;
import data.OpenedBackup;

import etcd.PrivateFolder;

import history.RecordSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps downloaded backups, packed, until the run ends, because comparisons read them again. */
final class KeptBackups implements AutoCloseable {
    private Optional<PrivateFolder> folder = Optional.empty();

    /**
     * @param opened is in a folder that is about to be deleted, unless it is the user's own file
     */
    RecordSource keep(OpenedBackup opened, Path downloads) throws IOException {
        if (folder.isEmpty()) {
            folder = Optional.of(PrivateFolder.in(downloads.getParent()));
        }
        Path own = Files.createTempDirectory(folder.get().path(), "backup");
        boolean isDownload = opened.packed().startsWith(downloads);
        Path packed = own.resolve(opened.packed().getFileName());
        return new LocalRecords(
                isDownload ? Files.move(opened.packed(), packed) : opened.packed(), own);
    }

    @Override
    public void close() throws IOException {
        if (folder.isPresent()) {
            folder.get().close();
        }
    }
}
