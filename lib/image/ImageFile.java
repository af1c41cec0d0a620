package image;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A volume's image in a file, or a block device. */
public final class ImageFile implements Image.Source, Closeable {
    private final FileChannel file;
    private final long size;

    public ImageFile(Path path) throws IOException {
        file = FileChannel.open(path);
        size = file.size();
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public byte[] block(int index) {
        long at = (long) index * Image.BLOCK;
        ByteBuffer block = ByteBuffer.allocate((int) Math.min(Image.BLOCK, size - at));
        try {
            while (block.hasRemaining()) {
                if (file.read(block, at + block.position()) < 0) {
                    throw new IOException("the file was truncated while it was being read");
                }
            }
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
        return block.array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
