package nodes;

import static data.WalFile.message;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.ByteString;

import data.MemberFiles;

import image.Image;
import image.ImageFile;
import image.KubeSystem;
import image.LogRecords;
import image.Message;
import image.PackedDatabase;
import image.Revisions;

import practice.StateStore;

import support.KubernetesValues;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/**
 * A member's data, and its files in the formats of etcd 3.5, so that recover reads them as it reads
 * real ones. Each key is one Raft entry.
 *
 * @param damaged the files that hold only noise
 */
public record EtcdData(
        String etcd,
        String token,
        String member,
        List<String> members,
        List<String> keys,
        Bump bump,
        Set<Part> damaged) {
    /**
     * @param added what a restore has added to the revision
     * @param keys how many there were then
     */
    public record Bump(long added, int keys) {}

    public enum Part {
        DATABASE,
        WAL
    }

    public static final String SEGMENT = "0000000000000000-0000000000000000.wal";

    /** Stands for an entry that asks for no write, such as the end of a lease. */
    public static final String NO_WRITE = "/no-write";

    private static final int PAGE = 16384;
    private static final int TERM = 2;
    private static final String LEASES = "/registry/leases/renewed/";
    private static final String NAMESPACE = "kube-system ";
    private static final String ROTATION = "/rotation/";
    private static final String SHORT_LIVED = "/short-lived/";

    public EtcdData(
            String etcd, String token, String member, List<String> members, List<String> keys) {
        this(etcd, token, member, members, List.copyOf(keys), new Bump(0, 0), Set.of());
    }

    /** The key that stands for the namespace kube-system. */
    public static String kubeSystem(String uid, Instant createdAt) {
        return NAMESPACE + uid + " " + createdAt.getEpochSecond();
    }

    /** A key whose value is a Lease, so that the data shows the time of this write. */
    public static String lease(Instant renewedAt) {
        return LEASES + renewedAt.getEpochSecond();
    }

    /** A key whose entry begins a new WAL file. The database is compacted up to it. */
    public static String rotation(int number) {
        return ROTATION + number;
    }

    /** An object of which the next compaction leaves no record. */
    public static String shortLived(int number) {
        return SHORT_LIVED + number;
    }

    /** Whether a copy that lacks this key has lost a write. */
    public static boolean lasts(String key) {
        return !key.startsWith(SHORT_LIVED) && !key.equals(NO_WRITE);
    }

    /** When the kube-system among these keys was created. */
    static Optional<Instant> clusterCreatedAt(Collection<String> keys) {
        return keys.stream()
                .filter(key -> key.startsWith(NAMESPACE))
                .findFirst()
                .map(key -> Instant.ofEpochSecond(Long.parseLong(key.split(" ")[2])));
    }

    /** By key, from this one on, the JSON fields that etcdctl prints. */
    Map<String, String> listed(String first) {
        NavigableMap<String, String> fields = new TreeMap<>();
        Base64.Encoder base64 = Base64.getEncoder();
        for (int n = 0; n < keys.size(); n++) {
            String name = nameOf(keys.get(n));
            fields.put(
                    name,
                    "\"key\":\"%s\",\"create_revision\":%d,\"mod_revision\":%<d,\"value\":\"%s\""
                            .formatted(
                                    base64.encodeToString(text(name).toByteArray()),
                                    n + 2,
                                    base64.encodeToString(valueOf(keys.get(n)).toByteArray())));
        }
        return fields.tailMap(first);
    }

    /** The key in etcd. */
    public static String nameOf(String key) {
        return key.startsWith(NAMESPACE) ? KubeSystem.KEY : key;
    }

    /** As an API server stores it. */
    private static ByteString valueOf(String key) {
        if (key.startsWith(LEASES)) {
            long seconds = Long.parseLong(key.substring(LEASES.length()));
            return KubernetesValues.lease(Instant.ofEpochSecond(seconds));
        }
        if (!key.startsWith(NAMESPACE)) {
            return text("v");
        }
        String[] words = key.split(" ");
        ByteString none = ByteString.EMPTY;
        ByteString metadata =
                message(
                        text("kube-system"),
                        none,
                        none,
                        none,
                        text(words[1]),
                        none,
                        0,
                        message(Long.valueOf(words[2])));
        return text("k8s\0").concat(message(none, message(metadata)));
    }

    private static ByteString putOf(String key) {
        return message(text(nameOf(key)), valueOf(key));
    }

    /** The reverse of {@link #putOf}. */
    private static String keyOf(Message put) {
        String name = new String(put.bytes(1), StandardCharsets.UTF_8);
        if (!name.equals(KubeSystem.KEY)) {
            return name;
        }
        Message stored = new Message(ByteString.copyFrom(put.bytes(2)).substring(4).toByteArray());
        Message metadata = new Message(new Message(stored.bytes(2)).bytes(1));
        return kubeSystem(
                new String(metadata.bytes(5), StandardCharsets.UTF_8),
                Instant.ofEpochSecond(new Message(metadata.bytes(8)).number(1)));
    }

    public EtcdData with(List<String> others) {
        return new EtcdData(etcd, token, member, members, List.copyOf(others), bump, damaged);
    }

    public EtcdData damaged(Set<Part> parts) {
        return new EtcdData(etcd, token, member, members, keys, bump, parts);
    }

    public EtcdData bumpedTo(long revision) {
        Bump latest = new Bump(revision - keys.size() - 1, keys.size());
        return new EtcdData(etcd, token, member, members, keys, latest, damaged);
    }

    EtcdData of(String other) {
        return new EtcdData(etcd, token, other, members, keys, bump, damaged);
    }

    public long revision() {
        return bump.added + keys.size() + 1;
    }

    long id() {
        return Integer.toUnsignedLong((member + token).hashCode());
    }

    long clusterId() {
        return of("").id();
    }

    /**
     * Writes the folder member. Its database lacks the last write, unless it was restored with it.
     */
    void write(Path folder) throws IOException {
        byte[] database =
                with(keys.subList(
                                0,
                                Math.clamp(
                                        keys.size() - 1,
                                        Math.min(bump.keys, keys.size()),
                                        keys.size())))
                        .database();
        Files.write(
                Files.createDirectories(folder.resolve("member/snap")).resolve("db"),
                damaged.contains(Part.DATABASE) ? noise() : database);
        Path wal = Files.createDirectories(folder.resolve("member/wal"));
        for (Map.Entry<String, byte[]> file : walFiles().entrySet()) {
            Files.write(wal.resolve(file.getKey()), file.getValue());
        }
    }

    private static byte[] noise() {
        byte[] bytes = new byte[PAGE];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    /** By name, oldest first. None is purged. */
    NavigableMap<String, byte[]> walFiles() {
        NavigableMap<String, byte[]> files = new TreeMap<>();
        CRC32C sum = new CRC32C();
        int first = 1;
        for (int next = 2; next <= keys.size(); next++) {
            if (keys.get(next - 1).startsWith(ROTATION)) {
                files.put(walName(files.size(), first), walFile(sum, first, next - 1));
                first = next;
            }
        }
        files.put(walName(files.size(), first), walFile(sum, first, keys.size()));
        return files;
    }

    private static String walName(int sequence, int first) {
        return sequence == 0 ? SEGMENT : "%016x-%016x.wal".formatted(sequence, first);
    }

    /**
     * @param sum of the earlier files, which a later one continues
     */
    private byte[] walFile(CRC32C sum, int first, int last) {
        if (damaged.contains(Part.WAL)) {
            return noise();
        }
        ByteBuffer file = ByteBuffer.allocate(PAGE).order(ByteOrder.LITTLE_ENDIAN);
        BiConsumer<Integer, ByteString> append =
                (type, data) -> {
                    sum.update(data.toByteArray());
                    ByteString record = message(type, sum.getValue(), data);
                    file.putLong(record.size()).put(record.toByteArray());
                };
        if (first > 1) {
            append.accept(LogRecords.CRC, ByteString.EMPTY);
        }
        append.accept(LogRecords.METADATA, message(id(), clusterId()));
        if (first == 1) {
            append.accept(LogRecords.SNAPSHOT, message(0, 0));
        }
        for (int index = first; index <= last; index++) {
            String key = keys.get(index - 1);
            ByteString request =
                    key.equals(NO_WRITE) ? ByteString.EMPTY : message(0, 0, 0, putOf(key));
            append.accept(LogRecords.ENTRY, message(0, TERM, index, request));
        }
        append.accept(LogRecords.STATE, message(TERM, 0, Math.max(0, last - 1)));
        return file.array();
    }

    /**
     * What etcd makes of a member's files with --force-new-cluster: it checks nothing, and drops
     * uncommitted entries.
     */
    static List<String> replay(Path folder) throws IOException {
        List<String> keys = new ArrayList<>(keysIn(MemberFiles.database(folder)));
        long applied = Revisions.verify(MemberFiles.database(folder)).applied();
        // A compaction has removed the records of some entries.
        keys.addAll(0, Collections.nCopies((int) Math.max(0, applied - keys.size()), NO_WRITE));
        NavigableMap<Long, String> logged = new TreeMap<>();
        try (ImageFile file = new ImageFile(folder.resolve("data/member/wal/" + SEGMENT))) {
            new LogRecords(
                            (type, data) -> {
                                Message record = new Message(data);
                                if (type == LogRecords.ENTRY) {
                                    logged.put(
                                            record.number(3),
                                            keyOf(
                                                    new Message(
                                                            new Message(record.bytes(4))
                                                                    .bytes(4))));
                                } else if (type == LogRecords.STATE && record.number(3) > applied) {
                                    keys.addAll(
                                            logged.subMap(applied + 1, record.number(3) + 1)
                                                    .values());
                                }
                            })
                    .read(new Image(file), true);
        }
        return keys;
    }

    private static List<String> keysIn(Path database) throws IOException {
        String namespace =
                KubeSystem.in(database)
                        .map(found ->
                                kubeSystem(found.id(), found.createdAt().orElse(Instant.EPOCH)))
                        .orElse("");
        Set<String> keys = new LinkedHashSet<>();
        Revisions.read(
                database,
                write -> {
                    String key = write.key().equals(KubeSystem.KEY) ? namespace : write.key();
                    keys.remove(key);
                    if (!write.isDeletion()) {
                        keys.add(key);
                    }
                });
        return List.copyOf(keys);
    }

    /** The keys in a compressed etcd snapshot, in the order of their writes. */
    static List<String> keysInBackup(Path file) throws IOException {
        Path database = Files.createTempDirectory(file.getParent(), "unpacked").resolve("db");
        try {
            PackedDatabase.unpack(file, database);
            return keysIn(database);
        } finally {
            Files.deleteIfExists(database);
            Files.delete(database.getParent());
        }
    }

    /** As etcd-manager stores it. */
    public byte[] backup() {
        byte[] database = database();
        byte[] sum =
                assertDoesNotThrow(() -> MessageDigest.getInstance("SHA-256")).digest(database);
        return gzip(
                ByteBuffer.allocate(database.length + sum.length).put(database).put(sum).array());
    }

    public static byte[] gzip(byte[] bytes) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.toByteArray();
    }

    /** The records of the key-value store, with that of a bump (etcdutl 3.5.35). */
    private Map<ByteString, ByteString> records() {
        Map<ByteString, ByteString> records = new LinkedHashMap<>();
        for (int n = 0; n <= keys.size(); n++) {
            if (bump.added > 0 && n == Math.min(bump.keys, keys.size())) {
                records.put(recordName(bump.added + n + 1), ByteString.EMPTY);
            }
            if (n < keys.size() && (lasts(keys.get(n)) || n > lastRotation())) {
                long revision = revisionOf(n);
                String key = keys.get(n);
                records.put(
                        recordName(revision),
                        message(text(nameOf(key)), revision, revision, 1, valueOf(key)));
            }
        }
        return records;
    }

    private long revisionOf(int position) {
        return position + 2 + (position >= bump.keys ? bump.added : 0);
    }

    /** Its position among the keys; -1 without one. */
    private int lastRotation() {
        return IntStream.range(0, keys.size())
                .filter(n -> keys.get(n).startsWith(ROTATION))
                .max()
                .orElse(-1);
    }

    private static ByteString recordName(long revision) {
        return number(revision).concat(text("_")).concat(number(0));
    }

    /** Two meta pages, and a root page with inline buckets. */
    public byte[] database() {
        Map<ByteString, ByteString> peers = new LinkedHashMap<>();
        String prefix = etcd.equals("events") ? "etcd-events-" : "etcd-";
        String member = "{\"name\":\"%1$s\",\"peerURLs\":[\"https://%1$s.invalid:2380\"]}";
        members.forEach(name ->
                peers.put(
                        text(Long.toHexString(of(name).id())),
                        text(member.formatted(prefix + name))));
        Map<ByteString, ByteString> meta =
                new LinkedHashMap<>(
                        Map.of(
                                text("consistent_index"),
                                number(keys.size()),
                                text("term"),
                                number(TERM)));
        if (lastRotation() >= 0) {
            meta.put(text("finishedCompactRev"), recordName(revisionOf(lastRotation())));
        }
        ByteString inline = ByteString.copyFrom(new byte[16]);
        Map<ByteString, ByteString> buckets =
                Map.of(
                        text("cluster"),
                        inline.concat(
                                leaf(
                                        0,
                                        Map.of(
                                                text("clusterVersion"),
                                                text(StateStore.ETCD_VERSION)))),
                        text("key"),
                        inline.concat(leaf(0, records())),
                        text("members"),
                        inline.concat(leaf(0, peers)),
                        text("meta"),
                        inline.concat(leaf(0, meta)));

        ByteBuffer file = ByteBuffer.allocate(3 * PAGE).order(ByteOrder.LITTLE_ENDIAN);
        for (int start : List.of(16, PAGE + 16)) {
            file.position(start).putInt(0xED0CDAED).putInt(2).putInt(PAGE).putInt(0);
            file.putLong(2).putLong(0).putLong(-1).putLong(3).putLong(start);
            long fnv = 0xCBF29CE484222325L;
            for (int at = start; at < file.position(); at++) {
                fnv = (fnv ^ file.get(at) & 0xFF) * 0x100000001B3L;
            }
            file.putLong(fnv);
        }
        return file.position(2 * PAGE).put(leaf(2, buckets).toByteArray()).array();
    }

    private static ByteString leaf(long page, Map<ByteString, ByteString> records) {
        ByteBuffer head =
                ByteBuffer.allocate(16 + 16 * records.size()).order(ByteOrder.LITTLE_ENDIAN);
        head.putLong(page).putShort((short) 2).putShort((short) records.size()).putInt(0);
        ByteString body = ByteString.EMPTY;
        for (Map.Entry<ByteString, ByteString> record : records.entrySet()) {
            int offset = head.remaining() + body.size();
            head.putInt(page == 0 ? 0 : 1)
                    .putInt(offset)
                    .putInt(record.getKey().size())
                    .putInt(record.getValue().size());
            body = body.concat(record.getKey()).concat(record.getValue());
        }
        return ByteString.copyFrom(head.array()).concat(body);
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ByteString number(long value) {
        return ByteString.copyFrom(ByteBuffer.allocate(8).putLong(value).array());
    }
}
