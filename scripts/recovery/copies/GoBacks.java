package scripts.recovery.copies;

import account.Snapshot;

import cluster.CommandWords;
import cluster.EtcdCluster;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import sets.RecoveryPoint.DataLoss;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the data that --to names, and decides whether that is a new go-back or an earlier one. */
public record GoBacks(RebuildSources sources, Observation now, Request request) {
    /**
     * Whether the same --to only finishes the recorded go-back. Once an API server may have used
     * its data, only the id of the confirmed plan says so.
     */
    public static boolean isRetry(Optional<String> planId, Observation now) {
        RecoveryRecord record = now.record();
        boolean isApiStillOff = now.isApiHeld();
        boolean hasFailedSince =
                now.etcdNames().stream()
                        .anyMatch(
                                etcd -> record.of(etcd).rebuilt().isPresent() && !now.serves(etcd));
        return planId.filter(record.confirmation().plans()::contains).isPresent()
                || isApiStillOff && !hasFailedSince;
    }

    /** The go-back that --to asks for, unless it has begun or finished. */
    Optional<Rebuild> named(EtcdCluster etcd, Optional<Rebuild> continued) throws Halt {
        String name = etcd.etcd();
        if (request.target().isEmpty()
                || isBegunOrDone(name, continued.filter(rebuild -> !rebuild.keepsData()))) {
            return Optional.empty();
        }
        if (Switchover.of(name, now).filter(Switchover::isUnderWay).isPresent()) {
            throw new Halt(
                    ProblemCode.RECOVERY_UNFINISHED,
                    "An unfinished recovery has switched members of "
                            + name
                            + ". Finish or abort it first.");
        }
        Optional<Rebuild> goBack = find(name, request.target().get());
        Optional<String> doubt = MemberDisk.doubt(etcd);
        if (goBack.isPresent() && doubt.isPresent()) {
            throw refusal(doubt.get() + " Run recover without --to first.");
        }
        return goBack.map(Rebuild::asGoBack);
    }

    private boolean isBegunOrDone(String etcd, Optional<Rebuild> continued) {
        if (continued.isEmpty()) {
            return wasRestored(etcd) && request.isRetry();
        }
        boolean wasInUse = Switchover.of(etcd, now).filter(Switchover::isServed).isPresent();
        return continued.get().isTo(request.target()) && (request.isRetry() || !wasInUse);
    }

    private boolean wasRestored(String etcd) {
        return now.record()
                .of(etcd)
                .rebuilt()
                .filter(done -> done.isTo(request.target()))
                .isPresent();
    }

    boolean hasJustFinished(String etcd) {
        return request.goBack() == Request.GoBack.BEGUN_IN_THIS_RUN
                && now.record().of(etcd).rebuilt().filter(Rebuild::isGoBack).isPresent();
    }

    /** Returns what the plan must say about --to. Throws if no etcd cluster has that data. */
    public List<Problem> check(List<Choice> choices) throws Halt {
        List<Rebuild> planned =
                choices.stream().flatMap(choice -> choice.rebuild().stream()).toList();
        Optional<String> target = request.target();
        if (target.isPresent()
                && Stream.concat(planned.stream(), now.record().finishedRebuilds().stream())
                        .noneMatch(each -> each.isTo(target))) {
            String unread = now.stores().isEmpty() ? " The state store could not be read." : "";
            throw new Halt(
                    ProblemCode.NO_SNAPSHOT,
                    "No snapshot set or S3 backup named " + target.get() + " was found." + unread);
        }
        Stream<Problem> cancelled =
                now.record().etcds().stream()
                        .flatMap(etcd -> etcd.begun().stream())
                        .filter(begun ->
                                begun.isGoBack()
                                        && begun.restoresBackup()
                                        && !begun.isTo(target)
                                        && !planned.contains(begun))
                        .map(begun ->
                                Problem.warning(
                                        ProblemCode.GO_BACK_CANCELLED,
                                        "",
                                        "The interrupted restore of "
                                                + begun.description()
                                                + " is not continued.",
                                        "To go back to it and lose all later writes, add --to "
                                                + CommandWords.quoted(begun.data().name())));
        return Stream.concat(cancelled, ofRepeatedTarget().stream()).toList();
    }

    /** Says which of its two meanings a repeated --to has. */
    private List<Problem> ofRepeatedTarget() {
        List<String> etcds =
                now.etcdNames().stream()
                        .filter(etcd -> wasRestored(etcd) && !hasJustFinished(etcd))
                        .toList();
        if (etcds.isEmpty()) {
            return List.of();
        }
        String fact =
                "An earlier run has restored %s from %s, and that data has served since. "
                        .formatted(String.join(" and ", etcds), request.target().orElseThrow());
        String effect =
                request.isRetry()
                        ? "This run only finishes that recovery."
                        : "This plan restores it again.";
        return List.of(Problem.warning(ProblemCode.ALREADY_RESTORED, "", fact + effect));
    }

    Optional<Rebuild> find(String etcd, String name) throws Halt {
        List<MemberDisk> used = now.disks(etcd, disk -> !disk.is(Kind.MISSING, Kind.EMPTY));
        Optional<MemberDisk> member = now.mounted(etcd, name.replaceFirst(":.*", ""));
        if (member.isPresent()) {
            try {
                return name.contains(":")
                        ? fromTrashcan(etcd, member.get(), name)
                        : Optional.of(
                                BestCopy.restoring(
                                        etcd,
                                        new Salvages(sources, now, etcd).best(member.get()),
                                        used,
                                        DataLoss.POSSIBLE));
            } catch (UnusableCopy unusable) {
                throw unusable.toHalt();
            }
        }
        // A snapshot of another tool names all snapshots of that tool's run. One of ours names only
        // itself.
        boolean isOurs =
                Optional.ofNullable(now.facts().snapshots().get(name))
                        .flatMap(each -> each.record().set())
                        .isPresent();
        Optional<Rebuild.Data> snapshot = isOurs ? Optional.empty() : inSet(name, etcd);
        if (snapshot.isEmpty()) {
            snapshot = snapshot(name, etcd);
        }
        Origin origin = snapshot.isPresent() ? Origin.SNAPSHOT_SET : Origin.S3_BACKUP;
        return snapshot.or(() -> RebuildSources.backup(etcd, name, now))
                .map(data -> BestCopy.restoring(etcd, origin, data, used));
    }

    /** The snapshot with the newest WAL, if a snapshot set of this name has the etcd cluster. */
    private Optional<Rebuild.Data> inSet(String name, String etcd) throws Halt {
        Optional<SnapshotSet> set =
                SnapshotSets.withOtherTools(now.cluster(), now.facts(), Optional.of(name)).stream()
                        .filter(each -> each.set().equals(name) && each.etcd().equals(etcd))
                        .filter(each -> !each.snapshots().isEmpty())
                        .findFirst();
        if (set.isEmpty()) {
            return Optional.empty();
        }
        String what = etcd + " in snapshot set " + name;
        for (Snapshot snapshot : set.get().snapshots()) {
            if (snapshot.isPending()) {
                throw refusal("The snapshots of " + what + " have not completed yet.");
            }
        }
        SetProof proof = sources.readings().proof(set.get());
        if (!proof.isRead()) {
            throw refusal(
                    "The snapshots of "
                            + what
                            + " could not be read. "
                            + UnreadVolumes.PERMISSIONS);
        }
        Halt unusable = refusal("No snapshot of " + what + " is restorable.");
        if (set.get().isMarked()) {
            throw unusable;
        }
        if (proof.newestFirst().isEmpty()) {
            List<String> ids = set.get().snapshots().stream().map(Snapshot::id).toList();
            return Optional.of(rolledForward(name, ids, etcd).orElseThrow(() -> unusable));
        }
        Snapshot newest = now.facts().snapshots().get(proof.newestFirst().get(0));
        return Optional.of(DataCopy.dataOf(name, newest, now.facts()));
    }

    /** A snapshot of one of the members, by its id. */
    private Optional<Rebuild.Data> snapshot(String id, String etcd) throws Halt {
        if (new Inventory(etcd, now).snapshots().stream().noneMatch(it -> it.name().equals(id))) {
            return Optional.empty();
        }
        Rebuild.Data whole = DataCopy.dataOf(id, now.facts().snapshots().get(id), now.facts());
        return Optional.of(rolledForward(id, List.of(id), etcd).orElse(whole));
    }

    /** The most that can be saved from those of these snapshots whose files are damaged. */
    private Optional<Rebuild.Data> rolledForward(String name, List<String> ids, String etcd)
            throws Halt {
        Inventory inventory = new Inventory(etcd, now);
        CopyReader reader = new CopyReader(sources, now, etcd);
        List<DataCopy> saved = new ArrayList<>();
        for (Item item : inventory.snapshots()) {
            if (ids.contains(item.name())
                    && CopyReader.isTorn(
                            reader.snapshot(item.member(), inventory.snapshot(item)))) {
                StoredCopies earlier = new StoredCopies(sources, now, etcd, item.time());
                saved.add(reader.read(item, earlier.restorable()));
            }
        }
        return saved.stream()
                .filter(DataCopy::isRead)
                .reduce((one, other) -> other.isPreferredTo(one) ? other : one)
                .map(DataCopy::data)
                .map(data -> new Rebuild.Data(name, data.at(), data.location(), data.salvage()));
    }

    private Optional<Rebuild> fromTrashcan(String etcd, MemberDisk member, String name)
            throws Halt, UnusableCopy {
        for (Trashed trashed : now.trashed(etcd)) {
            if (member.has(trashed) && member.nameOf(trashed).equals(name)) {
                FormerCluster former = new FormerCluster(sources, now, etcd, trashed);
                return Optional.of(former.restoring(former.salvage(member)));
            }
        }
        return Optional.empty();
    }

    private static Halt refusal(String why) {
        return new Halt(ProblemCode.CHECK_FAILED, why);
    }
}
