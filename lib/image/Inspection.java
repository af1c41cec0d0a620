package image;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import aws.AwsFailure;
import aws.Connection;
import ec2.ClusterSearch;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import cluster.Content;
import cluster.Facts;
import account.Snapshot;
import cluster.Unread;
import account.Volume;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;
import picocli.CommandLine.Option;
import report.Problem;
import tags.ProblemCode;
import output.Console;
import report.Report;
import sets.SetProof;
import sets.SnapshotSet;

/**
 * The option to read the data in snapshots, and what the reading proves of sets and of volumes. Nothing is read twice.
 *
 * <p>It reads only ext4, and data of etcd up to 3.8 (tested up to 3.7). The contents are compared
 * for two volumes of one member, and for a survivor and a set, but not between different members.
 */
public final class Inspection {
    @Option(names = "--inspect", description = "read the snapshot contents, which include every Secret, to verify the etcd data; needs"
            + " ebs:ListSnapshotBlocks and ebs:GetSnapshotBlock")
    private boolean isAsked;

    private Map<String, Inspected> read = new LinkedHashMap<>();
    private final Set<String> pending = new TreeSet<>();
    private final Map<String, Unread> failed = new HashMap<>();
    private final Map<SnapshotSet, Judged> sets = new LinkedHashMap<>();
    private Connection connection;
    private Console console;
    private Report report;
    private boolean goesOn;
    
    private Optional<AwsFailure> endedBy = Optional.empty();

    public boolean isAsked() {
        return isAsked;
    }

    /** Reads as if the option were set. */
    public static Inspection always() {
        Inspection inspection = new Inspection();
        inspection.isAsked = true;
        return inspection;
    }

    /** An inspection for another report. It shares the snapshots that were read, but not the failures. */
    public Inspection reportingTo(Report other) {
        Inspection inspection = new Inspection();
        inspection.isAsked = isAsked;
        inspection.read = read;
        inspection.begin(connection, console, other, goesOn);
        return inspection;
    }

    /** @param mayFail whether the command goes on with a note where the blocks cannot be read */
    public void begin(Connection with, Console at, Report to, boolean mayFail) {
        connection = with;
        console = at;
        report = to;
        goesOn = mayFail;
        report.with(this::fill);
    }

    private SetProof shown(SnapshotSet set) {
        return sets.containsKey(set) ? sets.get(set).proof().of(set) : SetProof.UNREAD;
    }

    /** What the data of a set shows; nothing where the option is not set. */
    public SetProof proof(SnapshotSet set) {
        if (isAsked && !sets.containsKey(set)) {
            List<Inspected> all = read(set.parts().stream().map(SnapshotSet.Part::snapshot).toList());
            all.forEach(i -> InspectionReport.problems(i).forEach(report::add));
            if (isAsked) {
                sets.put(set, Judged.ofSet(set.etcd(), all));
                shown(set).against().values().forEach(report::add);
            }
        }
        return shown(set);
    }

    /**
     * The facts with what the volumes of these clusters hold, by the newest snapshot of each. A volume that has none is as the
     * snapshot that it came from.
     *
     * @param wanted the etcd clusters to look at; empty: all
     */
    public Facts withContents(Facts facts, Collection<String> clusters, Set<String> wanted, ClusterSearch queries) {
        if (!isAsked) {
            return facts;
        }
        List<EtcdCluster> judged = new ArrayList<>();
        clusters.forEach(c -> judged.addAll(QuorumJudgement.judge(facts, c, Optional.empty(), wanted)));
        Map<String, Snapshot> newest = newest(judged, queries);
        Map<String, Content> contents = new HashMap<>();
        for (EtcdCluster etcd : judged) {
            Map<Volume, Snapshot> from = new LinkedHashMap<>();
            for (Volume volume : etcd.tagged().keySet()) {
                Optional<Snapshot> snapshot = Optional.ofNullable(newest.get(volume.id())).or(() -> facts.originOf(volume));
                if (snapshot.isPresent()) {
                    from.put(volume, snapshot.get());
                } else {
                    unread(volume.id(), etcd.etcd() + " of " + etcd.cluster() + ": the volume has no readable snapshot");
                }
            }
            read(List.copyOf(from.values()));
            List<Inspected> all = new ArrayList<>();
            from.forEach((volume, snapshot) -> {
                Inspected i = read.get(snapshot.id());
                if (i != null) {
                    InspectionReport.problems(i).forEach(report::add);
                    all.add(new Inspected(volume.id(), Optional.of(etcd.etcd()), Optional.of(etcd.tagged().get(volume)), i.data(),
                            i.copies(), i.isDeep(), i.blocks()));
                }
            });
            contents.putAll(Judged.of(etcd.etcd(), all).contents());
        }
        contents.putAll(untagged(judged, newest));
        Map<String, Content> ofVolumes = new HashMap<>();
        contents.forEach((id, content) -> {
            Volume volume = facts.volume(id).orElseThrow();
            Snapshot seen = Optional.ofNullable(newest.get(id)).or(() -> facts.originOf(volume)).orElseThrow();
            content.of(volume, seen, facts, report.startedAt()).ifPresent(told -> ofVolumes.put(id, told));
        });
        return facts.withContents(ofVolumes).withUnread(unreadVolumes(facts, newest));
    }

    private Map<String, Unread> unreadVolumes(Facts facts, Map<String, Snapshot> newest) {
        Map<String, Unread> unread = new HashMap<>();
        for (Volume volume : facts.volumes()) {
            String snapshot = newest.containsKey(volume.id()) ? newest.get(volume.id()).id() : volume.snapshot();
            if (!read.containsKey(snapshot)) {
                Optional.ofNullable(failed.get(snapshot)).ifPresent(why -> unread.put(volume.id(), why));
            } else if (read.get(snapshot).data().health() == Member.Health.UNREADABLE) {
                unread.put(volume.id(), Unread.FAILED);
            }
        }
        return unread;
    }

    /** Of volumes that no tag names, the data may tell which member they are of. */
    private Map<String, Content> untagged(List<EtcdCluster> judged, Map<String, Snapshot> newest) {
        Map<String, Content> contents = new HashMap<>();
        for (String id : untagged(judged)) {
            for (Inspected i : read(Optional.ofNullable(newest.get(id)).stream().toList())) {
                Inspected ofVolume = new Inspected(id, Optional.empty(), Optional.empty(), i.data(), i.copies(), i.isDeep(), i.blocks());
                contents.putAll(Judged.of("", List.of(ofVolume)).contents());
            }
        }
        return contents;
    }

    private static Set<String> untagged(List<EtcdCluster> judged) {
        Set<String> ids = new TreeSet<>();
        judged.forEach(etcd -> etcd.strays().forEach(volume -> ids.add(volume.id())));
        return ids;
    }

    /** By volume, the newest snapshot that can be read. */
    private static Map<String, Snapshot> newest(List<EtcdCluster> judged, ClusterSearch queries) {
        List<String> ids = new ArrayList<>(untagged(judged));
        for (EtcdCluster etcd : judged) {
            etcd.tagged().keySet().forEach(volume -> ids.add(volume.id()));
        }
        List<Snapshot> oldestFirst = new ArrayList<>(queries.snapshotsOfVolumes(ids));
        oldestFirst.removeIf(s -> !s.isCompleted() || s.isArchived());
        oldestFirst.sort(Comparator.comparing(Snapshot::startAt));
        Map<String, Snapshot> newest = new HashMap<>();
        oldestFirst.forEach(s -> newest.put(s.volume(), s));
        return newest;
    }

    /** What one snapshot contains. Empty if reading is off, or was denied. */
    public Optional<Inspected> of(Snapshot snapshot) {
        return isAsked ? read(List.of(snapshot)).stream().findFirst() : Optional.empty();
    }

    /** The same, but only a final failure ends the reading. Any other one is thrown. */
    public Optional<Inspected> of(Snapshot snapshot, Predicate<AwsFailure> isFinal) {
        return endedBy.filter(isFinal).isPresent() ? Optional.empty() : read(List.of(snapshot), isFinal).stream().findFirst();
    }

    /** All snapshots that were read. */
    public Collection<Inspected> snapshots() {
        return List.copyOf(read.values());
    }

    /** Takes what an earlier run has read. */
    public void add(Inspected snapshot) {
        read.computeIfAbsent(snapshot.resource(), id -> snapshot.readFrom(
                reading -> SnapshotReader.opener(connection, id, Integer.MAX_VALUE, console).open(reading)));
    }

    /** The failure after which no further snapshot was read. */
    public Optional<AwsFailure> failure() {
        return endedBy;
    }

    /** Those of the snapshots that could be read. */
    private List<Inspected> read(List<Snapshot> snapshots) {
        return read(snapshots, any -> goesOn);
    }

    private List<Inspected> read(List<Snapshot> snapshots, Predicate<AwsFailure> endsReading) {
        for (Snapshot snapshot : snapshots) {
            if (!snapshot.isCompleted()) {
                pending.add(snapshot.id());
            } else if (pending.remove(snapshot.id())) {
                read.remove(snapshot.id()); // It was unreadable only while it was pending.
            }
        }
        List<Snapshot> open = snapshots.stream().filter(s -> !read.containsKey(s.id())).distinct().toList();
        try {
            if (!open.isEmpty()) {
                SnapshotReader.read(connection, open, false, Integer.MAX_VALUE, console).forEach(i -> read.put(i.resource(), i));
            }
        } catch (AwsFailure failure) {
            if (!endsReading.test(failure)) {
                throw failure;
            }
            endedBy = Optional.of(failure);
            isAsked = false; // who may not read one may read none
            open.forEach(s -> failed.put(s.id(), failure.kind() == AwsFailure.Kind.DENIED ? Unread.DENIED : Unread.FAILED));
            unread("", failure.getMessage());
        }
        return snapshots.stream().map(s -> read.get(s.id())).filter(Objects::nonNull).toList();
    }

    private void unread(String resource, String why) {
        report.add(new Problem(ProblemCode.DATA_UNREAD.word(), Problem.Severity.NOTE, resource, why, ProblemCode.DATA_UNREAD.remedy()));
    }

    private void fill(ObjectNode json) {
        if (!read.isEmpty()) {
            InspectionReport.fill(json.putArray("snapshots"), read.values());
            ArrayNode starts = json.putArray("starts");
            sets.forEach((set, judged) -> InspectionReport.fill(
                    starts.addObject().put("cluster", set.cluster()).put("set", set.set()), judged));
        }
    }
}
