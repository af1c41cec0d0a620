package sets;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import cluster.CommandWords;
import cluster.Deleted;
import cluster.Snapshot;
import cluster.EtcdCluster;
import cluster.OwnTags;
import cluster.Plural;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.SnapshotRecord;
import cluster.Membership;

/**
 * What lies in the Recycle Bin and is missing to a cluster. The bin shows no tags. Snapshots recorded which volume was which
 * member's.
 *
 * @param etcd  empty, like the member, for a snapshot of a volume that nothing records
 * @param set   of a snapshot; empty for a volume
 * @param time  after which it has no writes; {@link Instant#MAX} if that is unknown, or proves nothing
 */
public record DeletedData(Deleted deleted, Kind kind, String etcd, String member, String set, Instant time) {
    /** As the schedule and snapshot-all name a set. */
    private static final Pattern TIMED_SET = Pattern.compile("\\d{8}T\\d{6}Z(-[0-9a-f]{4})?");

    /** What the listings say about it. */
    public enum Kind {
        /** The member's last recorded volume. */
        VOLUME,
        /** Another volume of the member was snapshotted after its deletion. */
        EARLIER_VOLUME,
        /** It may be its member's latest. */
        SNAPSHOT,
        /** A later snapshot of its member exists, as after pruning. */
        EARLIER_SNAPSHOT
    }

    /** @param recorded the snapshots of the cluster */
    public static List<DeletedData> of(String cluster, List<EtcdCluster> judged, List<Snapshot> recorded, List<Deleted> bin) {
        Records records = new Records(judged, recorded);
        String ours = SnapshotTags.description(cluster, "");
        List<DeletedData> found = new ArrayList<>();
        for (Deleted deleted : bin) {
            Membership owner = records.owners.get(deleted.id());
            if (owner != null && lacksVolume(owner, judged)) {
                found.add(records.volume(deleted, owner));
            }
            if (deleted.description().startsWith(ours)) {
                found.add(records.snapshot(deleted, deleted.description().substring(ours.length())));
            }
        }
        return found;
    }

    /** Once all volumes are deleted, only the snapshots name the members. */
    private static boolean lacksVolume(Membership of, List<EtcdCluster> judged) {
        List<EtcdCluster> own = judged.stream().filter(each -> each.etcd().equals(of.etcd())).toList();
        boolean hasNoMembers = own.stream().anyMatch(each -> each.members().isEmpty());
        return hasNoMembers || own.stream().flatMap(each -> each.members().stream())
                .filter(member -> member.name().equals(of.member()))
                .anyMatch(member -> member.claims().isEmpty());
    }

    /** What the snapshots and volumes that still exist say about deleted ones. */
    private static final class Records {
        private final Map<String, Membership> owners = new HashMap<>();
        private final Map<String, List<Snapshot>> byVolume = new HashMap<>();
        private final Map<Membership, Instant> latest = new HashMap<>();
        private final Set<String> partlyKept = new HashSet<>();

        Records(List<EtcdCluster> judged, List<Snapshot> recorded) {
            for (Snapshot snapshot : recorded) {
                String volume = SnapshotRecord.sourceVolume(snapshot);
                byVolume.computeIfAbsent(volume, any -> new ArrayList<>()).add(snapshot);
                SnapshotRecord.of(snapshot).membership().ifPresent(of -> {
                    owners.putIfAbsent(volume, of);
                    partlyKept.add(of.etcd() + " " + setOf(snapshot));
                    if (snapshot.isCompleted() && !SnapshotRecord.isMaybeEmpty(snapshot) && !isCopy(snapshot)) {
                        latest.merge(of, snapshot.startAt(), (one, other) -> one.isAfter(other) ? one : other);
                    }
                });
            }
            judged.forEach(etcd -> etcd.claimsOfMembers().forEach(claim ->
                    owners.putIfAbsent(claim.volume().id(), new Membership(etcd.etcd(), claim.member()))));
        }

        /** After a failover, copies of the old region's cluster may go on arriving. */
        private static boolean isCopy(Snapshot snapshot) {
            return snapshot.tags().containsKey(OwnTags.SOURCE_START_AT) || SnapshotRecord.hidesItsAge(snapshot);
        }

        private static String setOf(Snapshot snapshot) {
            return snapshot.tags().getOrDefault(OwnTags.SET, "");
        }

        private boolean hasSnapshotAfter(Membership of, Instant time) {
            return latest.getOrDefault(of, Instant.MIN).isAfter(time);
        }

        /** The last volume is not dated by its deletion: a member that lags can go on writing backups. */
        DeletedData volume(Deleted deleted, Membership of) {
            boolean isEarlier = hasSnapshotAfter(of, deleted.at());
            return new DeletedData(deleted, isEarlier ? Kind.EARLIER_VOLUME : Kind.VOLUME, of.etcd(), of.member(), "",
                    isEarlier ? deleted.at() : Instant.MAX);
        }

        DeletedData snapshot(Deleted deleted, String set) {
            Membership of = owners.getOrDefault(deleted.source(), new Membership("", ""));
            Instant time = nextRun(deleted.source(), of, set).filter(deleted.at()::isAfter).orElse(deleted.at());
            Kind kind = hasSnapshotAfter(of, time) ? Kind.EARLIER_SNAPSHOT : Kind.SNAPSHOT;
            return new DeletedData(deleted, kind, of.etcd(), of.member(), set, time);
        }

        /**
         * The bin does not say when a snapshot was taken, and a set's name says only when its run began. So it is dated just
         * before the next run's snapshot of its volume. That does not apply if the rest of its set exists: pruning deletes whole
         * sets, and snapshot-all --set can add to one at any time.
         */
        private Optional<Instant> nextRun(String volume, Membership of, String set) {
            if (!TIMED_SET.matcher(set).matches() || partlyKept.contains(of.etcd() + " " + set)) {
                return Optional.empty();
            }
            return byVolume.getOrDefault(volume, List.of()).stream()
                    .filter(live -> beginOf(setOf(live)).compareTo(beginOf(set)) > 0 && TIMED_SET.matcher(setOf(live)).matches())
                    .map(live -> live.startAt().minusMillis(1)).min(Comparator.naturalOrder());
        }

        private static String beginOf(String set) {
            return set.substring(0, set.indexOf('Z') + 1);
        }
    }

    /** Each volume takes one line, and so do all snapshots of an etcd cluster. Latest first. */
    public static List<List<DeletedData>> grouped(List<DeletedData> all) {
        Comparator<DeletedData> latestFirst = Comparator.comparing(DeletedData::time).thenComparing(DeletedData::set)
                .thenComparing(data -> data.deleted.at()).reversed();
        Map<String, List<DeletedData>> groups = new LinkedHashMap<>();
        for (DeletedData data : all) {
            groups.computeIfAbsent(data.isVolume() ? data.id() : data.etcd, any -> new ArrayList<>()).add(data);
        }
        return groups.values().stream().map(group -> group.stream().sorted(latestFirst).toList()).toList();
    }

    /** What a command has found in the bin, with the options that its AWS CLI commands need. */
    public record Bin(List<DeletedData> all, String awsOptions) {
        public static final Bin NONE = new Bin(List.of(), "");

        /** The pruned snapshots of a set matter only to somebody who asks for it. */
        public List<Problem> pruned(String set) {
            List<DeletedData> ofSet = all.stream().filter(data -> data.kind == Kind.EARLIER_SNAPSHOT && data.set.equals(set)).toList();
            return grouped(ofSet).stream().map(group -> problem(group, awsOptions)).toList();
        }
    }

    /** @param group one of {@link #grouped} */
    public static Problem problem(List<DeletedData> group, String awsOptions) {
        DeletedData first = group.get(0);
        String of = first.etcd + " " + first.member;
        String what = switch (first.kind) {
            case VOLUME -> "the volume of " + of + " was deleted. It has all of this member's data";
            case EARLIER_VOLUME -> "an earlier volume of " + of + " was deleted. The member has had another one since";
            case SNAPSHOT -> "a snapshot of snapshot set " + first.set + " was deleted. It may be its member's latest";
            case EARLIER_SNAPSHOT -> "a snapshot of snapshot set " + first.set + " was deleted";
        };
        String type = first.isVolume() ? "volume" : "snapshot";
        String summary = what + ". The Recycle Bin keeps it until " + first.until();
        if (group.size() > 1) {
            summary += ". It also has " + Plural.of(group.size() - 1, "more such snapshot") + ": aws ec2 list-snapshots-in-recycle-bin" + awsOptions;
        }
        String hint = group.stream().filter(data -> data.set.equals(first.set))
                .map(data -> "aws ec2 restore-" + type + "-from-recycle-bin --" + type + "-id " + CommandWords.quoted(data.id()) + awsOptions)
                .collect(Collectors.joining(" && "));
        return first.kind == Kind.EARLIER_VOLUME ? Problem.note(ProblemCode.IN_RECYCLE_BIN, first.id(), summary, hint)
                : Problem.warning(ProblemCode.IN_RECYCLE_BIN, first.id(), summary, hint);
    }

    /** A snapshot of an unknown volume may be of any etcd cluster. */
    public boolean mayBeOf(String wanted) {
        return etcd.isEmpty() || etcd.equals(wanted);
    }

    public String id() {
        return deleted.id();
    }

    public boolean isVolume() {
        return deleted.isVolume();
    }

    public Instant until() {
        return deleted.until();
    }
}
