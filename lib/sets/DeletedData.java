package sets;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import cluster.CommandWords;
import account.Deleted;
import account.Snapshot;
import cluster.EtcdCluster;
import tags.OwnTags;
import cluster.Plural;
import report.Problem;
import tags.ProblemCode;
import account.SnapshotRecord;
import tags.Membership;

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
        /** The same, but etcd may have run on the empty volume that has replaced it. */
        REPLACED_VOLUME,
        /** No snapshot records it, and it looks like the member's. */
        POSSIBLE_VOLUME,
        /** The member has had its data on another volume since. */
        EARLIER_VOLUME,
        /** It may be its member's latest. */
        SNAPSHOT,
        /** A later snapshot of its member exists, as after pruning. */
        EARLIER_SNAPSHOT
    }

    /** @param recorded the snapshots of the cluster */
    public static List<DeletedData> of(String cluster, Vacancies vacancies, List<Snapshot> recorded, List<Deleted> bin) {
        Records records = new Records(vacancies.etcds(), recorded);
        String ours = SnapshotTags.description(cluster, "");
        List<DeletedData> found = new ArrayList<>();
        List<Deleted> unrecorded = new ArrayList<>();
        for (Deleted deleted : bin) {
            Membership owner = records.owners.get(deleted.id());
            if (owner != null) {
                records.volume(deleted, owner, vacancies.stateOf(owner)).ifPresent(found::add);
            } else if (deleted.isVolume()) {
                unrecorded.add(deleted);
            } else if (deleted.description().startsWith(ours)) {
                found.add(records.snapshot(deleted, deleted.description().substring(ours.length())));
            }
        }
        // Each is named once, and for main if it may be main's.
        List<Membership> members = new ArrayList<>(vacancies.members());
        members.sort(Comparator.comparing(of -> !of.etcd().equals("main")));
        Set<Deleted> named = new HashSet<>();
        for (Membership of : members) {
            boolean isVacant = vacancies.stateOf(of) == Vacancies.State.VACANT;
            for (Deleted volume : new UnrecordedVolumes(cluster, of, vacancies, recorded).among(unrecorded)) {
                if (named.add(volume)) {
                    found.add(new DeletedData(volume, Kind.POSSIBLE_VOLUME, of.etcd(), of.member(), "", isVacant ? Instant.MAX : volume.at()));
                }
            }
        }
        return found;
    }

    /** What the snapshots and volumes that still exist say about deleted ones. */
    private static final class Records {
        private final Map<String, Membership> owners = new HashMap<>();
        private final Map<String, List<Snapshot>> byVolume = new HashMap<>();
        private final Map<Membership, Instant> latest = new HashMap<>();
        private final Map<String, NavigableMap<String, Instant>> runs = new HashMap<>();
        private final Set<String> partlyKept = new HashSet<>();

        Records(List<EtcdCluster> judged, List<Snapshot> recorded) {
            for (Snapshot snapshot : recorded) {
                String volume = snapshot.source();
                byVolume.computeIfAbsent(volume, any -> new ArrayList<>()).add(snapshot);
                snapshot.record().membership().ifPresent(of -> {
                    owners.putIfAbsent(volume, of);
                    partlyKept.add(of.etcd() + " " + setOf(snapshot));
                    if (snapshot.isCompleted() && !SnapshotRecord.isMaybeEmpty(snapshot) && !SnapshotRecord.isCopy(snapshot)) {
                        latest.merge(of, snapshot.startAt(), (one, other) -> one.isAfter(other) ? one : other);
                    }
                });
            }
            judged.forEach(etcd -> etcd.claimsOfMembers().forEach(claim ->
                    owners.putIfAbsent(claim.volume().id(), new Membership(etcd.etcd(), claim.member()))));
        }

        private static String setOf(Snapshot snapshot) {
            return snapshot.tags().getOrDefault(OwnTags.SET, "");
        }

        private boolean hasSnapshotAfter(Membership of, Instant time) {
            return latest.getOrDefault(of, Instant.MIN).isAfter(time);
        }

        /**
         * The last volume is not dated by its deletion: a member that lags can go on writing backups. Empty if the member has both
         * its data and a later snapshot.
         */
        Optional<DeletedData> volume(Deleted deleted, Membership of, Vacancies.State state) {
            boolean hasGoneOn = hasSnapshotAfter(of, deleted.at());
            Kind kind = switch (state) {
                case VACANT -> hasGoneOn ? Kind.EARLIER_VOLUME : Kind.VOLUME;
                case RECREATED -> Kind.REPLACED_VOLUME;
                case FILLED -> Kind.EARLIER_VOLUME;
            };
            return Optional.of(new DeletedData(deleted, kind, of.etcd(), of.member(), "", kind == Kind.VOLUME ? Instant.MAX : deleted.at()))
                    .filter(any -> state != Vacancies.State.FILLED || !hasGoneOn);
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
            return Optional.ofNullable(runs.computeIfAbsent(volume, this::runsOf).higherEntry(beginOf(set)))
                    .map(next -> next.getValue().minusMillis(1));
        }

        /** By the begin of each run, the earliest snapshot of the volume that it or a later run took. */
        private NavigableMap<String, Instant> runsOf(String volume) {
            BinaryOperator<Instant> earlier = BinaryOperator.minBy(Comparator.naturalOrder());
            NavigableMap<String, Instant> first = new TreeMap<>();
            byVolume.getOrDefault(volume, List.of()).stream().filter(live -> TIMED_SET.matcher(setOf(live)).matches())
                    .forEach(live -> first.merge(beginOf(setOf(live)), live.startAt(), earlier));
            Instant earliest = Instant.MAX;
            for (Map.Entry<String, Instant> run : first.descendingMap().entrySet()) {
                earliest = earlier.apply(earliest, run.getValue());
                run.setValue(earliest);
            }
            return first;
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
            case REPLACED_VOLUME -> "a volume of " + of + " was deleted, and an empty one has replaced it. It may have data that the cluster lacks";
            case POSSIBLE_VOLUME -> "a deleted volume may be that of %s: %d GiB in %s, created at %s, deleted at %s".formatted(of, first.deleted.sizeGib(),
                    first.deleted.zone(), first.deleted.createdAt().truncatedTo(ChronoUnit.SECONDS), first.deleted.at().truncatedTo(ChronoUnit.SECONDS));
            case EARLIER_VOLUME -> "an earlier volume of " + of + " was deleted. The member has had another one since";
            case SNAPSHOT -> "a snapshot of snapshot set " + first.set + " was deleted. It may be its member's latest";
            case EARLIER_SNAPSHOT -> "a snapshot of snapshot set " + first.set + " was deleted";
        };
        String type = first.isVolume() ? "volume" : "snapshot";
        String summary = what + ". The Recycle Bin keeps it until " + first.until();
        if (group.size() > 1) {
            summary += ". It also has " + Plural.of(group.size() - 1, "more such snapshot") + ": aws ec2 list-snapshots-in-recycle-bin" + awsOptions;
        }
        if (first.kind == Kind.POSSIBLE_VOLUME) {
            summary += ". Others may fit too: aws ec2 list-volumes-in-recycle-bin" + awsOptions;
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

    public boolean mayBeLastVolume() {
        return isVolume() && kind != Kind.EARLIER_VOLUME;
    }

    public Membership owner() {
        return new Membership(etcd, member);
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
