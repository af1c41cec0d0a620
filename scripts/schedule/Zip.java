package scripts.schedule;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** The code for AWS Lambda, with the same bytes each time. */
public final class Zip {
    private Zip() {
    }

    /** Writes the class path of this process as Lambda wants it: classes at the top, jars in lib. No time is kept. */
    public static void pack(Class<?> handler, Path file) throws IOException {
        Path own;
        try {
            own = Path.of(handler.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        Map<String, byte[]> entries = new TreeMap<>();
        List<Path> libraries = librariesOf(own);
        // A fat jar stays whole, because its libraries need more than their classes.
        if (!libraries.isEmpty()) {
            entries.putAll(classesIn(own));
        }
        for (Path jar : libraries.isEmpty() ? List.of(own) : libraries) {
            entries.put("lib/" + jar.getFileName(), Files.readAllBytes(jar));
        }
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(part))) {
            for (Map.Entry<String, byte[]> each : entries.entrySet()) {
                zip.putNextEntry(stored(each.getKey(), each.getValue()));
                zip.write(each.getValue());
            }
        } catch (IOException unwritten) {
            Files.deleteIfExists(part);
            throw unwritten;
        }
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
    }

    /** The other jars that Java loads. From a package's catalog, only the manifest names them. */
    private static List<Path> librariesOf(Path own) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator)) {
            jars.add(Path.of(jar));
        }
        try (JarFile jar = new JarFile(own.toFile())) {
            Manifest manifest = Objects.requireNonNullElse(jar.getManifest(), new Manifest());
            String named = Objects.requireNonNullElse(manifest.getMainAttributes().getValue("Class-Path"), "");
            for (String url : named.split(" +")) {
                jars.add(Path.of(own.toUri().resolve(url)));
            }
        }
        List<Path> libraries = new ArrayList<>();
        for (Path jar : jars) {
            // The launcher reaches a package's jars through a link.
            if (Files.isRegularFile(jar) && !Files.isSameFile(jar, own)) {
                libraries.add(jar);
            }
        }
        return libraries;
    }

    private static Map<String, byte[]> classesIn(Path jar) throws IOException {
        Map<String, byte[]> entries = new TreeMap<>();
        try (ZipFile classes = new ZipFile(jar.toFile())) {
            for (ZipEntry each : classes.stream().filter(e -> e.getName().endsWith(".class")).toList()) {
                entries.put(each.getName(), classes.getInputStream(each).readAllBytes());
            }
        }
        return entries;
    }

    /** Jars are compressed already, and another JDK would compress the classes to other bytes. */
    private static ZipEntry stored(String name, byte[] bytes) {
        ZipEntry entry = new ZipEntry(name);
        CRC32 sum = new CRC32();
        sum.update(bytes);
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(bytes.length);
        entry.setCrc(sum.getValue());
        entry.setTimeLocal(LocalDateTime.of(1980, 1, 1, 0, 0));
        return entry;
    }
}
