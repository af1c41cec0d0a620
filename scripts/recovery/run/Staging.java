package scripts.recovery.run;

import aws.Connection;

import history.RaftPosition;

import image.Flaw;

import scripts.recovery.copies.RebuildChecks;
import scripts.recovery.nodes.NodeActions;
import scripts.recovery.observe.Databases;
import scripts.recovery.observe.ReadFailures;
import scripts.recovery.observe.Salvaging;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.MemberUrls;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Restores one database on every member that has an etcd-manager, next to its old data and under a
 * new token.
 *
 * <p>It cannot use a volume that is in another availability zone than its node. The nodes need
 * crictl, ctr or docker. Even events needs one readable copy, however old, or the API stays down
 * until the operator starts it empty.
 */
record Staging(
        Watch seen,
        NodeActions nodes,
        Programs programs,
        Databases databases,
        Progress progress,
        Rebuild rebuild) {
    /** More than a cluster writes between staging and stopping. */
    private static final long MARGIN = 1_000_000;

    /** Where and how the data is staged. It is decided while the nodes' programs can be seen. */
    private record Target(List<MemberDisk> members, String version, boolean bumps) {}

    /**
     * A compressed etcd snapshot on this machine.
     *
     * @param origins by member, those that still have it
     * @param check waits for the check of its contents, which runs while it is staged
     */
    private record Packed(Path file, Map<String, NodeActions.Origin> origins, Progress.Work check) {
        NodeActions.Origin originOn(MemberDisk disk) {
            return origins.getOrDefault(disk.member(), NodeActions.Origin.ELSEWHERE);
        }
    }

    /**
     * A revision above any that clients have seen. The old cluster may be gone, and may have been
     * bumped before. Microseconds since 1970 grow faster than any cluster writes, so they exceed
     * every earlier bump without a record of it.
     */
    static long bumpedRevision(Instant now, long highestKnown) {
        return Math.max(ChronoUnit.MICROS.between(Instant.EPOCH, now), highestKnown + MARGIN);
    }

    /** Changes nothing that etcd uses. */
    void stageBackup() throws Halt {
        startManagers();
        checkNoUnexpectedData();
        List<MemberDisk> members = managed();
        try {
            Target target = target(members);
            if (seen.now().liveSourceOf(rebuild).isPresent()) {
                for (MemberDisk member : members) {
                    nodes.keepReplayPrograms(rebuild.etcd(), member, target.version());
                }
            }
            stageSource(target);
        } catch (UnusableCopy unusable) {
            throw unusable.toHalt();
        }
    }

    /** With the source's final files, while all members stay stopped. */
    void stageAgain() throws Halt {
        Switchover before = Switchover.of(rebuild.etcd(), seen.now()).orElseThrow();
        MemberDisk source = seen.now().liveSourceOf(rebuild).orElseThrow();
        progress.detail(
                "Member " + source.member() + " has run since it was copied. Copying it again");
        seen.readings().forgetFiles(source);
        seen.record().of(rebuild.etcd()).forgetStaged();
        programs.journal().save();
        try {
            stageSource(new Target(before.disks(), before.data().version(), before.data().bumps()));
        } catch (UnusableCopy unusable) {
            throw rejected(unusable.getMessage());
        }
    }

    private void stageSource(Target target) throws Halt, UnusableCopy {
        Packed database = database(target);
        RaftPosition end =
                rebuild.salvage().isEmpty()
                        ? null
                        : seen.sources().salvage(rebuild, seen.now()).position().end();
        try {
            stage(database, target, end);
        } catch (UnusableCopy unusable) {
            throw rejected(unusable.getMessage());
        }
    }

    private Target target(List<MemberDisk> members) throws Halt, UnusableCopy {
        String version = new RebuildChecks(seen.sources(), seen.now()).version(rebuild);
        RestoreSupport support =
                seen.readings().restoreSupport(rebuild.etcd(), version, seen.now());
        return new Target(members, version, support == RestoreSupport.BUMP);
    }

    /**
     * @param end of the WAL from which the database was made; null if it is from none
     */
    private void stage(Packed database, Target target, RaftPosition end) throws Halt, UnusableCopy {
        Observation now = seen.now();
        long known =
                Math.max(
                        now.revision(rebuild.etcd()).orElse(0),
                        seen.record().of(rebuild.etcd()).revisionBefore().orElse(0L));
        long revision = target.bumps() ? bumpedRevision(progress.clock().instant(), known) : 0;
        String token = seen.record().id() + "-" + UUID.randomUUID().toString().substring(0, 8);
        List<MemberUrls> urls = now.urls(rebuild.etcd());
        List<NodeActions.Recipient> members = new ArrayList<>();
        List<String> absent = new ArrayList<>();
        List<MemberDisk> disks = seen.disks(rebuild);
        for (MemberDisk disk : disks) {
            if (MemberDisk.names(target.members()).contains(disk.member())) {
                members.add(
                        new NodeActions.Recipient(
                                disk, urls.get(disks.indexOf(disk)), database.originOn(disk)));
            } else {
                absent.add(disk.member());
            }
        }
        nodes.stage(
                rebuild.etcd(),
                database.file(),
                new ManagerState(token, target.version()),
                revision,
                members,
                urls);
        database.check().run();
        seen.record()
                .of(rebuild.etcd())
                .staged(
                        new StagedData(
                                token, target.version(), target.bumps(), false, absent, end));
    }

    /** The programs that restore a database are in the container of etcd-manager. */
    private void startManagers() throws Halt {
        if (mounted().size() < seen.etcd(rebuild).quorum()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    "Fewer volumes of " + rebuild.etcd() + " than a quorum are mounted.");
        }
        for (MemberDisk disk : mounted().stream().filter(MemberDisk::hasUnreadableState).toList()) {
            programs.restartWithout(List.of("state"), rebuild.etcd(), disk);
            seen.recheck();
        }
        List<String> stopped =
                MemberDisk.nodeIds(
                        mounted().stream().filter(disk -> disk.isStopped(rebuild.etcd())).toList());
        if (!stopped.isEmpty()) {
            programs.startQuorum(rebuild.etcd(), stopped);
            seen.recheck();
        }
        if (managed().size() < seen.etcd(rebuild).quorum()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    "Fewer etcd-managers of " + rebuild.etcd() + " than a quorum are running.");
        }
    }

    private List<MemberDisk> managed() {
        return mounted().stream().filter(disk -> !disk.isStopped(rebuild.etcd())).toList();
    }

    /** The plan may have taken an unmounted volume for empty. */
    private void checkNoUnexpectedData() throws Halt {
        for (MemberDisk disk : seen.disks(rebuild)) {
            boolean isExpected = rebuild.discarded().contains(disk.member());
            // A serving quorum fills a new volume with the data that is discarded anyway.
            if (disk.is(Kind.MEMBER)
                    && !isExpected
                    && seen.now().serving(seen.etcd(rebuild)).isEmpty()) {
                seen.record().abandon(rebuild);
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        disk.volumeId() + " holds a member. Run recover again for a new plan.");
            }
        }
    }

    private List<MemberDisk> mounted() {
        return seen.now().disks(rebuild.etcd(), disk -> disk.node().isPresent());
    }

    private Packed database(Target target) throws Halt, UnusableCopy {
        LocalCopy data = new RebuildChecks(seen.sources(), seen.now()).checkBackup(rebuild);
        Optional<MemberDisk> owner =
                target.members().stream().filter(this::hasDatabase).findFirst();
        MemberDisk first = owner.orElse(target.members().get(0));
        NodeActions.Origin origin =
                owner.isPresent() ? NodeActions.Origin.MEMBER : NodeActions.Origin.ELSEWHERE;
        if (!Files.isDirectory(data.path())) {
            return new Packed(data.path(), Map.of(first.member(), origin), () -> {});
        }
        Path file = newFile();
        try {
            nodes.replay(rebuild.etcd(), first, origin, target.version(), data.path(), file);
            long index =
                    rebuild.salvage().isEmpty()
                            ? 0
                            : seen.sources().salvage(rebuild, seen.now()).position().index();
            Supplier<Progress.Work> result = Connection.beside(() -> verify(file, index));
            return new Packed(
                    file,
                    Map.of(first.member(), NodeActions.Origin.INBOX),
                    () -> result.get().run());
        } catch (UnusableCopy unusable) {
            throw rejected(unusable.getMessage());
        }
    }

    /**
     * Returns what follows from the result, because only the run's own thread may change the
     * record.
     */
    private Progress.Work verify(Path replayed, long index) {
        try {
            RebuildChecks.checkNoCorruption(Salvaging.verify(replayed, index), rebuild);
            return () -> {};
        } catch (UnusableCopy | Flaw damaged) {
            return () -> {
                throw rejected("The replayed data failed its check: " + damaged.getMessage());
            };
        } catch (IOException e) {
            return () -> {
                throw ReadFailures.ofThisMachine("the replayed data", e);
            };
        }
    }

    private boolean hasDatabase(MemberDisk disk) {
        return rebuild.origin() == Rebuild.Origin.MEMBER_FILES
                && rebuild.salvage()
                        .filter(from ->
                                from.usesOwnDatabase() && from.member().equals(disk.member()))
                        .isPresent();
    }

    /** The next plan uses the next best copy, and needs its own confirmation. */
    private Halt rejected(String why) {
        seen.record().of(rebuild.etcd()).reject(rebuild.data(), why);
        seen.record().abandon(rebuild);
        return new Halt(ProblemCode.STEP_FAILED, why);
    }

    private Path newFile() {
        try {
            return databases.newFolder().resolve("db.gz");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
