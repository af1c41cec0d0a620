package image;

import history.LoggedEntry;
import history.RecordSource;
import history.StoredKeys;
import history.Writes;

import image.Member.Finding;
import image.Member.Kind;
import image.Member.Peer;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one folder of etcd holds: the log and the database with which a member would go on. Whatever
 * is wrong becomes a finding.
 */
final class MemberData {
    private static final String SEGMENT = "[0-9a-f]{16}-[0-9a-f]{16}\\.wal";
    private static final String SNAPSHOT = "[0-9a-f]{16}-[0-9a-f]{16}\\.snap";
    private static final String RECEIVED = "[0-9a-f]{16}\\.snap\\.db";

    /**
     * etcd applies committed entries while it still writes them to its log
     * (server/etcdserver/raft.go: applyc comes before Save). So the database may be ahead by what
     * clients write at once.
     */
    private static final long IN_FLIGHT = 500;

    /**
     * So many are kept of the entries that the database has. They anchor a WAL that is read alone.
     */
    private static final long APPLIED_ENTRIES = 2000;

    private final Ext4 volume;
    private final String folder;
    private final boolean deep;
    private final List<Finding> findings = new ArrayList<>();
    private EtcdVersion version;

    /** As far as it can be read. */
    private Optional<Log> read = Optional.empty();

    /** Empty where it is damaged: no etcd would start with it. */
    private Optional<Log> log = Optional.empty();

    private Optional<Stored> newer = Optional.empty();
    private List<Peer> peers = List.of();
    private String clusterVersion = "";
    private Stored served = Stored.NONE;
    private long snapshot;
    private long databaseBytes;
    private long usedBytes;

    /**
     * A database of the member.
     *
     * @param file below the folder; empty where there is none
     */
    record Stored(String file, StoredKeys keys, FilePlace place) {
        static final Stored NONE =
                new Stored("", new StoredKeys(0, 0, 0, 0, List.of()), FilePlace.NONE);

        /**
         * @param applied up to here it has the log
         */
        static Stored of(String file, Content content, Database database, long applied) {
            StoredKeys keys = new StoredRecords(database).keys(applied, List.of());
            return new Stored(file, keys, FilePlace.of(content));
        }

        long applied() {
            return keys.applied();
        }

        long revision() {
            return keys.revision();
        }
    }

    private MemberData(Ext4 volume, String folder, EtcdVersion version, boolean deep) {
        this.volume = volume;
        this.folder = folder;
        this.version = version;
        this.deep = deep;
    }

    /**
     * @param folder holds the folders wal and snap
     * @param version of the etcd that wrote them, as far as it is known
     * @param deep whether the whole log and every page of the database are read
     */
    static MemberData of(Ext4 volume, String folder, EtcdVersion version, boolean deep) {
        MemberData data = new MemberData(volume, folder, version, deep);
        part(data.findings, () -> data.read = Optional.of(data.readLog()));
        data.log = data.read.filter(whole -> whole.damage().isEmpty());
        part(data.findings, data::readDatabase);
        return data;
    }

    /** Goes on after a flaw, which becomes a finding. */
    static void part(List<Finding> findings, Runnable reading) {
        try {
            reading.run();
        } catch (Flaw flaw) {
            findings.add(new Finding(Kind.valueOf(flaw.kind().name()), flaw.getMessage()));
        }
    }

    /** Those of the data alone, whatever etcd-manager makes of it. */
    List<Finding> findings() {
        return findings;
    }

    /** The database that etcd would start with. */
    Stored served() {
        return served;
    }

    /**
     * A newer database beside it, which came whole from the leader, and which etcd would leave
     * alone.
     */
    Optional<Stored> newer() {
        return newer;
    }

    private Log readLog() {
        List<String> names = names("wal", SEGMENT);
        if (names.isEmpty()) {
            throw Flaw.damaged("the member has no WAL");
        }
        List<Content> segments = new ArrayList<>();
        for (int n = 0; n < names.size(); n++) {
            String name = names.get(n);
            if (n > 0 && hex(name) != hex(names.get(n - 1)) + 1) {
                throw Flaw.damaged("a WAL file is missing before " + name);
            }
            segments.add(
                    volume.file(folder + "/wal/" + name)
                            .orElseThrow(() -> Flaw.damaged(name + " is not a regular file")));
        }
        Log read = Log.of(segments, deep);
        if (!read.damage().isEmpty()) {
            findings.add(new Finding(Kind.DAMAGED, read.damage()));
        }
        return read;
    }

    private List<String> names(String of, String form) {
        return volume.names(folder + "/" + of).stream().filter(name -> name.matches(form)).toList();
    }

    /** The number with which a name begins. */
    private static long hex(String name) {
        return Long.parseUnsignedLong(name.substring(0, 16), 16);
    }

    private void readDatabase() {
        Optional<Content> own = volume.file(folder + "/snap/db");
        Optional<Database> first = own.map(Database::of);
        EtcdVersion storage = first.map(MemberData::storage).orElse(new EtcdVersion(""));
        EtcdVersion form = version.isKnown() ? version : storage;
        form.mustBeKnown();
        snapshot = beginning(form);
        if (own.isEmpty()) {
            boolean isLost = snapshot > 0;
            findings.add(
                    new Finding(
                            isLost ? Kind.DAMAGED : Kind.DOUBTFUL,
                            "the database is missing"
                                    + (isLost ? "" : "; etcd rebuilds it from the WAL")));
            return;
        }
        Content content = own.get();
        Database database = first.get();
        String name = "snap/db";
        long written = database.consistentIndex();
        List<String> received = names("snap", RECEIVED);
        if (written < snapshot) {
            // etcd takes the database that came with the snapshot (RecoverSnapshotBackend)
            name =
                    received.stream()
                            .filter(other -> hex(other) == snapshot)
                            .map(other -> "snap/" + other)
                            .findFirst()
                            .orElseThrow(() ->
                                    Flaw.damaged(
                                            "the database for the latest Raft snapshot is"
                                                    + " missing"));
            content = volume.file(folder + "/" + name).orElseThrow();
            database = Database.of(content);
        }
        databaseBytes = content.size();
        usedBytes = deep ? database.check() : 0;
        peers = peers(database);
        clusterVersion =
                text(database.records("cluster").getOrDefault("clusterVersion", new byte[0]));
        long applied = Math.max(database.consistentIndex(), written < snapshot ? snapshot : 0);
        served = Stored.of(name, content, database, applied);
        if (!database.hasBothMetas()) {
            findings.add(
                    new Finding(
                            Kind.DOUBTFUL,
                            "one of the database's two meta pages is damaged; etcd uses the"
                                    + " other"));
        }
        if (written >= snapshot) {
            newer =
                    received.stream()
                            .filter(other -> hex(other) <= written)
                            .reduce((older, last) -> last)
                            .flatMap(this::received)
                            .filter(other -> other.revision() > served.revision());
        }
        if (hasGapAfterDatabase()) {
            String why = "the WAL lacks entries up to " + read.get().unbrokenAfter();
            findings.add(new Finding(Kind.DAMAGED, why + ", which the database needs"));
        }
        long needed = Math.max(written - IN_FLIGHT, snapshot);
        if (log.isPresent() && log.get().lastIndex() < needed) {
            findings.add(
                    new Finding(
                            Kind.DOUBTFUL,
                            "the WAL ends at index "
                                    + log.get().lastIndex()
                                    + ", but the database is at index "
                                    + Math.max(written, snapshot)
                                    + ": part of the WAL is lost"));
        }
    }

    private boolean hasGapAfterDatabase() {
        return !served.file.isEmpty()
                && read.filter(wal -> wal.unbrokenAfter() > served.applied()).isPresent();
    }

    /** The entry at which etcd begins. */
    private long beginning(EtcdVersion of) {
        List<Long> known = log.map(Log::snapshots).orElse(List.of());
        if (of.beginsByLog() && !known.isEmpty()) {
            long last = known.getLast();
            long unbroken = log.get().unbrokenAfter();
            if (last < unbroken) {
                String why =
                        "etcd would start after entry "
                                + last
                                + ", but its WAL is missing entries up to "
                                + unbroken;
                findings.add(new Finding(Kind.DAMAGED, why));
            }
            return Math.max(last, unbroken); // the database is whole all the same
        }
        // The newest snap file that the log knows, or that is older than what was read of it.
        long first = log.map(Log::firstIndex).orElse(Long.MAX_VALUE);
        return names("snap", SNAPSHOT).stream()
                .map(name -> Long.parseUnsignedLong(name.substring(17, 33), 16))
                .filter(index -> known.contains(index) || index < first)
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }

    /** Since 3.6 a database says which version its form is of. */
    private static EtcdVersion storage(Database database) {
        byte[] written = database.records("meta").getOrDefault("storageVersion", new byte[0]);
        return new EtcdVersion(text(written));
    }

    private Optional<Stored> received(String name) {
        return volume.file(folder + "/snap/" + name)
                .map(content -> {
                    Database database = Database.of(content);
                    long applied = Math.max(hex(name), database.consistentIndex());
                    return Stored.of("snap/" + name, content, database, applied);
                });
    }

    /** Those of its newest database, and of the end of its WAL. */
    Writes writes() {
        Stored newest = newer.orElse(served);
        List<LoggedEntry> entries = read.map(Log::entries).orElse(List.of());
        if (newest.file.isEmpty()) {
            return Writes.ofWal(entries);
        }
        return Writes.ofDatabase(newest.keys, RecordSource.NONE)
                .withWal(
                        entries.stream()
                                .filter(entry -> entry.index() > newest.applied() - APPLIED_ENTRIES)
                                .toList());
    }

    static List<Peer> peers(Database database) {
        List<Peer> peers = new ArrayList<>();
        for (Map.Entry<String, byte[]> member : database.records("members").entrySet()) {
            try {
                JsonNode node = new ObjectMapper().readTree(member.getValue());
                peers.add(
                        new Peer(
                                member.getKey(),
                                node.path("name").asString(""),
                                node.path("isLearner").asBoolean(),
                                node.path("peerURLs").path(0).asString("")));
            } catch (JacksonException damaged) {
                throw Flaw.damaged("the database has an unreadable member record");
            }
        }
        return peers;
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /**
     * @param token the folder in which etcd-manager keeps the data
     * @param all what is wrong with the member, beside the data as well
     */
    Member member(String token, boolean isQuarantined, List<Finding> all) {
        String id = read.map(l -> Long.toHexString(l.member())).orElse("");
        return new Member(
                id,
                read.map(l -> Long.toHexString(l.cluster())).orElse(""),
                peers.stream()
                        .filter(peer -> peer.id().equals(id))
                        .map(Peer::name)
                        .findFirst()
                        .orElse(""),
                peers,
                read.map(Log::term).orElse(0L),
                // No entry after a gap can be applied.
                hasGapAfterDatabase() ? served.applied() : read.map(Log::commit).orElse(0L),
                read.map(Log::lastTerm).orElse(0L),
                read.map(Log::lastIndex).orElse(0L),
                snapshot,
                served.revision(),
                version.isKnown() ? version.text() : clusterVersion,
                token,
                isQuarantined,
                databaseBytes,
                usedBytes,
                List.copyOf(all));
    }
}
