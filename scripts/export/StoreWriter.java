package scripts.export;

import aws.Connection;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;

import store.StoreAcl;
import store.StoreReader;

import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The one class that writes to S3. It adds objects, and never replaces or deletes one. */
public final class StoreWriter {
    private StoreWriter() {}

    /**
     * Writes a file, and reads back that all of it is there. S3 takes 5 GiB in one call, which is
     * more than a packed database has.
     */
    public static void add(Connection connection, String url, Path file, StoreAcl acl)
            throws IOException {
        StoreReader.Place place = StoreReader.Place.of(url);
        long size = Files.size(file);
        try (StoreReader reader = new StoreReader(connection, StoreReader.LONG)) {
            connection.ask(
                    "writing " + url + " (s3:PutObject)",
                    () ->
                            reader.s3()
                                    .putObject(
                                            r ->
                                                    r.bucket(place.bucket())
                                                            .key(place.key())
                                                            .acl(acl.name().orElse(null)),
                                            RequestBody.fromContentProvider(
                                                    () -> RewindableFile.of(file),
                                                    size,
                                                    "application/octet-stream")));
            connection.ask(
                    "reading back " + url + " (s3:ListBucket)",
                    () -> {
                        long there = reader.size(place);
                        if (there != size) {
                            throw SdkClientException.create(
                                    there + " of " + size + " bytes were stored");
                        }
                        return there;
                    });
        }
    }

    /**
     * A file as a stream that can be read again from its beginning. Without TLS, the SDK reads what
     * it sends twice: first to sign it.
     */
    private static final class RewindableFile extends FilterInputStream {
        private final FileChannel channel;
        private long mark;

        private RewindableFile(FileInputStream file) {
            super(file);
            channel = file.getChannel();
        }

        static RewindableFile of(Path file) {
            try {
                return new RewindableFile(new FileInputStream(file.toFile()));
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
        }

        @Override
        public boolean markSupported() {
            return true;
        }

        @Override
        public synchronized void mark(int limit) {
            try {
                mark = channel.position();
            } catch (IOException closed) {
                mark = 0;
            }
        }

        @Override
        public synchronized void reset() throws IOException {
            channel.position(mark);
        }
    }
}
