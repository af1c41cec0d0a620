package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import disk.Disks;
import disk.NoDisks;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What the model's volumes and snapshots hold. A snapshot is read as a real ext4 image. */
final class ModelDisks {
    /** Most combinations have the same few images. */
    private static final Map<ModelData, byte[]> IMAGES = new ConcurrentHashMap<>();

    private static final int MOST_IMAGES = 200;

    /** By volume or snapshot, the data that its state file names. */
    final Map<String, ModelData> data = new ConcurrentHashMap<>();

    private final Path folder;

    ModelDisks(Path folder) {
        this.folder = folder;
    }

    Disks forCloud() {
        NoDisks blank = new NoDisks();
        return (Disks)
                Proxy.newProxyInstance(
                        Disks.class.getClassLoader(),
                        new Class<?>[] {Disks.class},
                        (proxy, method, arguments) -> {
                            switch (method.getName()) {
                                case "cut" -> ((Map<?, ?>) arguments[0]).forEach(this::copy);
                                case "copy" -> copy(arguments[0], arguments[1]);
                                case "blocks" -> {
                                    return BitSet.valueOf(
                                            new long[] {data.containsKey(arguments[0]) ? 1 : 0});
                                }
                                case "block" -> {
                                    return image(data.get(arguments[0]));
                                }
                                default -> {}
                            }
                            return method.invoke(blank, arguments);
                        });
    }

    private void copy(Object from, Object to) {
        Optional.ofNullable(data.get(from)).ifPresent(held -> data.put((String) to, held));
    }

    private byte[] image(ModelData held) {
        if (IMAGES.size() > MOST_IMAGES) {
            IMAGES.clear();
        }
        return IMAGES.computeIfAbsent(held, any -> assertDoesNotThrow(() -> format(held)));
    }

    /** The file system fills exactly one block of a snapshot. */
    private byte[] format(ModelData held) throws IOException, InterruptedException {
        Path root = Files.createTempDirectory(folder, "volume");
        held.write(root.resolve("data/" + held.token()));
        Files.write(root.resolve("state"), Base64.getDecoder().decode(held.state()));
        String image = root + ".img";
        Process mkfs =
                new ProcessBuilder(
                                "mkfs.ext4",
                                "-q",
                                "-b4096",
                                "-O^has_journal",
                                "-d",
                                root.toString(),
                                image,
                                "512k")
                        .start();
        assertEquals(0, mkfs.waitFor());
        return Files.readAllBytes(Path.of(image));
    }
}
