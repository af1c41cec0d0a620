///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Starts the commands of a packed catalog
//JAVA 17+
//SOURCES ../report/OwnCache.java
//SOURCES ../report/Relay.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto -Xlog:disable

import report.OwnCache;
import report.Relay;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Where JBang begins each command of the catalog that {@code ./jbang package} writes. This jar
 * carries the built commands. They are unpacked once, and their own launcher starts them from an
 * archive, as in a clone.
 */
final class EtcdOps {
    private static final String INSIDE = "etcd-ops/";

    private static final String TEMPORARY = "etcd-ops.";

    private EtcdOps() {}

    public static void main(String[] args) {
        try {
            run(args);
        } catch (IOException | InterruptedException | URISyntaxException failure) {
            System.err.println("Error: starting the command: " + failure + "\nTry: df -h");
            System.exit(1);
        }
    }

    private static void run(String[] args)
            throws IOException, InterruptedException, URISyntaxException {
        Class<?> own = EtcdOps.class;
        File jar = new File(own.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path folder = unpacked(jar);
        List<String> command = new ArrayList<>();
        command.add("sh");
        command.add(folder.resolve("jbang").toString());
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> env = builder.environment();
        env.put("ETCD_OPS_JAVA", System.getProperty("java.home"));
        env.putIfAbsent("JBANG_LAUNCH_CMD", "jbang");
        boolean isTemporary = folder.getFileName().toString().startsWith(TEMPORARY);
        Relay.run(builder, isTemporary ? folder.toFile() : null);
    }

    private static Path unpacked(File jar) throws IOException {
        try {
            Path cache = OwnCache.open();
            // JBang has a folder for each state of the sources, and one for each address.
            String state =
                    jar.getParentFile().getName() + "-" + jar.length() + "-" + jar.lastModified();
            Path folder = cache.resolve(state);
            if (!Files.exists(folder)) {
                Path part = Files.createTempDirectory(cache, "unpack.");
                try {
                    unpack(jar, part);
                    // Another start may have been faster.
                    if (!part.toFile().renameTo(folder.toFile()) && !Files.exists(folder)) {
                        throw new IOException(part + " cannot be renamed");
                    }
                } finally {
                    OwnCache.delete(part.toFile()); // On a full disk each start would leave one.
                }
            }
            return folder;
        } catch (IOException noCache) {
            Path folder = Files.createTempDirectory(TEMPORARY);
            unpack(jar, folder);
            return folder;
        }
    }

    private static void unpack(File file, Path folder) throws IOException {
        try (JarFile jar = new JarFile(file)) {
            for (Enumeration<JarEntry> all = jar.entries(); all.hasMoreElements(); ) {
                JarEntry entry = all.nextElement();
                if (entry.isDirectory() || !entry.getName().startsWith(INSIDE)) {
                    continue;
                }
                Path place = folder.resolve(entry.getName().substring(INSIDE.length()));
                Files.createDirectories(place.getParent());
                try (InputStream in = jar.getInputStream(entry)) {
                    Files.copy(in, place, StandardCopyOption.REPLACE_EXISTING);
                }
                // An archive of classes knows its jars by their times.
                Files.setLastModifiedTime(place, FileTime.fromMillis(entry.getTime()));
            }
        }
    }
}
