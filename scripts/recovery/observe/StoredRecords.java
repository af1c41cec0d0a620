package scripts.recovery.observe;

import report.Problem;

import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.RecordFile;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.VolumeFiles;

import tags.ProblemCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The copies of recovery records on the nodes, on their volumes and in the evidence folders. */
public final class StoredRecords {
    /**
     * @param folder the evidence folder that holds it; empty for a copy on a node or a volume
     */
    private record Copy(RecoveryRecord record, Optional<Path> folder) {}

    private final List<Copy> copies = new ArrayList<>();
    private final Map<String, byte[]> damaged = new TreeMap<>();
    private final List<String> tooNew = new ArrayList<>();

    private StoredRecords() {}

    public static StoredRecords on(List<Node> nodes) {
        StoredRecords found = new StoredRecords();
        for (Node node : nodes) {
            found.addEncoded(
                    node.id() + ":/var/lib/etcd-ops/recovery",
                    node.machine().ifRead().flatMap(Machine::record));
            node.volumes()
                    .forEach((id, volume) ->
                            found.addEncoded(
                                    id + ":etcd-ops/recovery-" + id,
                                    volume.files().ifRead().flatMap(VolumeFiles::record)));
        }
        return found;
    }

    private void addEncoded(String place, Optional<String> base64) {
        base64.ifPresent(text -> add(place, decoded(text), Optional.empty()));
    }

    private static byte[] decoded(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException garbled) {
            return base64.getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * @param subject the account, the region and the cluster
     */
    static StoredRecords everywhere(List<Node> nodes, EvidenceFolders folders, String subject) {
        StoredRecords found = on(nodes);
        List<Copy> released = new ArrayList<>();
        for (Path folder : folders.all()) {
            Path unsaved = folder.resolve(EvidenceFolders.UNSAVED);
            bytesOf(unsaved)
                    .ifPresent(all -> found.add(unsaved.toString(), all, Optional.of(folder)));
            Path file = folder.resolve(IncidentFile.NAME);
            Optional<byte[]> bytes = bytesOf(file);
            try {
                if (bytes.isPresent()) {
                    released.add(new Copy(IncidentFile.read(bytes.get()), Optional.of(folder)));
                }
            } catch (IOException unreadable) {
                found.damaged.put(file.toString(), bytes.get());
            }
        }
        // A released version continued only its latest incident.
        released.stream()
                .filter(copy -> copy.record.subject().equals(subject))
                .max(Comparator.comparing(copy -> copy.record.savedAt()))
                .ifPresent(found.copies::add);
        found.copies.removeIf(c -> c.folder.isPresent() && !c.record.subject().equals(subject));
        return found;
    }

    private static Optional<byte[]> bytesOf(Path file) {
        try {
            return Optional.of(Files.readAllBytes(file));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private void add(String place, byte[] file, Optional<Path> folder) {
        try {
            copies.add(new Copy(RecordFile.decode(file), folder));
        } catch (RecordFile.NewerFormat unknown) {
            tooNew.add(place);
        } catch (IOException unreadable) {
            damaged.put(place, file);
        }
    }

    boolean isEmpty() {
        return copies.isEmpty();
    }

    /**
     * The record that counts. Two can be unrelated if one was begun while the volumes of the other
     * were not mounted. The one with a switch or a stop to finish then comes first.
     */
    Optional<RecoveryRecord> current() {
        return records().stream()
                .filter(record -> records().stream().noneMatch(other -> outranks(other, record)))
                .max(
                        Comparator.comparing(StoredRecords::hasLeftSomething)
                                .thenComparing(RecoveryRecord::savedAt));
    }

    private static boolean outranks(RecoveryRecord one, RecoveryRecord other) {
        return one.savedAt() > other.savedAt() && one.supersedes(other);
    }

    private static boolean hasLeftSomething(RecoveryRecord record) {
        return record.isOpen()
                && record.etcds().stream().anyMatch(e -> e.isStopped() || e.hasNewData());
    }

    List<RecoveryRecord> records() {
        return copies.stream().map(Copy::record).toList();
    }

    /** A record that this run has not seen, because another run wrote it or a volume was absent. */
    public Optional<RecoveryRecord> unknownTo(RecoveryRecord own) {
        return records().stream()
                .filter(other -> !own.supersedes(other))
                .filter(other -> other.isOpen() || other.savedAt() > own.startedAt().toEpochMilli())
                .findFirst();
    }

    /** The folder on this machine that has a copy of the record. */
    public Optional<Path> folderOf(RecoveryRecord record) {
        return copies.stream()
                .filter(copy -> copy.record.id().equals(record.id()))
                .flatMap(copy -> copy.folder.stream())
                .findFirst();
    }

    /** By their place. */
    public Map<String, byte[]> damagedFiles() {
        return damaged;
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (String place : damaged.keySet()) {
            String summary = "The recovery record " + place + " is damaged, and is not used.";
            problems.add(Problem.warning(ProblemCode.RECORD_DAMAGED, place, summary));
        }
        return problems;
    }

    /** Empty unless a later release has written a record. */
    public Optional<Check> formatCheck() {
        Remedy hint =
                Remedy.of("Use the release of etcd-ops that began the recovery, or a later one.");
        return tooNew.stream()
                .findFirst()
                .map(place -> "The recovery record " + place + " is from a later release.")
                .map(failure -> new Check("record", List.of(failure), hint, true));
    }
}
