package image;

import history.RecordSource;
import history.StoredWrite;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Where a database lies on its volume. With it, a few records can be read later without reading the
 * file system's journal again, which can take a hundred blocks.
 */
public record FilePlace(long size, List<Ext4File.Extent> extents) {
    public static final FilePlace NONE = new FilePlace(0, List.of());

    /** Opens the image of a volume, and returns whether that worked. */
    public interface Opener {
        boolean open(Consumer<Image> reading);
    }

    static FilePlace of(Content content) {
        return content instanceof Ext4File file ? new FilePlace(file.size(), file.extents()) : NONE;
    }

    RecordSource in(Opener volume) {
        return (bounds, count) -> {
            List<StoredWrite> found = new ArrayList<>();
            try {
                boolean isRead =
                        volume.open(image -> found.addAll(records(image).read(bounds, count)));
                return Optional.of(found).filter(any -> isRead);
            } catch (Flaw damaged) {
                return Optional.empty();
            }
        };
    }

    /** ext4 keeps the contents of files out of its journal, unless it is told otherwise. */
    private StoredRecords records(Image image) {
        Ext4 volume = new Ext4(image, Superblock.of(image), Map.of(), null);
        return new StoredRecords(Database.of(new Ext4File(volume, size, extents)));
    }
}
