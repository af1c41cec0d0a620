package scripts.recovery;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import process.Clock;

import scripts.recovery.MemberDisk.Kind;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Restores one database on every member, next to its old data and under a new token, and then
 * switches the members' state files. A volume starts one of the two clusters, so at most one has a
 * quorum.
 */
record DatabaseSwitch(
        Observations seen,
        Incident incident,
        RebuildSources sources,
        NodeQueries queries,
        NodeActions nodes,
        Rebuild rebuild) {
    /** More than a cluster writes between staging and stopping. */
    private static final long MARGIN = 1_000_000;

    /** Whether a member has been switched, also to the data of an earlier attempt. */
    static boolean hasBegun(EtcdCluster etcd, Diagnosis now, Incident incident) {
        return !switched(etcd, now, incident).isEmpty()
                || incident.rebuilds().restaged.contains(etcd.etcd());
    }

    static List<MemberDisk> switched(EtcdCluster etcd, Diagnosis now, Incident incident) {
        Optional<String> token = incident.rebuilds().token(etcd.etcd());
        return MemberDisk.of(etcd, now).stream()
                .filter(disk -> token.filter(disk::starts).isPresent())
                .toList();
    }

    /**
     * Whether an interrupted switch continues with the data that is staged. It starts over if the
     * old cluster is up again, for example after a reboot, because that may have new writes.
     */
    static boolean canResume(EtcdCluster etcd, Diagnosis now, Incident incident) {
        List<MemberDisk> switched = switched(etcd, now, incident);
        if (switched.isEmpty()) {
            return false;
        }
        String token = switched.get(0).state().token();
        boolean isStaged = MemberDisk.of(etcd, now).stream().allMatch(d -> d.hasData(token));
        return switched.size() >= etcd.quorum() || isStaged && now.serving(etcd).isEmpty();
    }

    /**
     * A revision above any that clients have seen. The old cluster may be gone, and may have been
     * bumped before. Microseconds since 1970 grow faster than any cluster writes, so they exceed
     * every earlier bump without a record of it.
     */
    static long bumpedRevision(Instant now, long highestKnown) {
        return Math.max(ChronoUnit.MICROS.between(Instant.EPOCH, now), highestKnown + MARGIN);
    }

    /** The old cluster may have served in between, so a bump copies it again while it can. */
    boolean canResume() {
        EtcdCluster etcd = seen.etcd(rebuild);
        return rebuild.restoresBackup()
                ? canResume(etcd, seen.now(), incident)
                : switched(etcd, seen.now(), incident).size() >= etcd.quorum();
    }

    /** Changes nothing that etcd uses. */
    void stageBackup(Clock clock) throws Halt {
        startManagers();
        checkNoUnexpectedData();
        stage(database(), clock);
    }

    /**
     * Stages the running cluster's own data, and stops it. Any client can write until the quorum is
     * gone, so the leader is stopped last, and is copied again if it has moved on.
     */
    void stageOwnDataAndStop(Clock clock) throws Halt {
        String etcd = rebuild.etcd();
        startManagers();
        nodes.awaitLeader(etcd, seen.now().holders(seen.etcd(rebuild)));
        seen.recheck();
        RebuildChecks.checkSpace(etcd, 2 * seen.now().databaseBytes(etcd), seen.now());
        long copied = stageCopyOf(leader(), clock);
        seen.recheck();
        MemberDisk leader = leader();
        List<String> others = new ArrayList<>(seen.now().nodeIds());
        others.remove(leader.nodeId());
        if (!others.isEmpty()) {
            pause(others);
            seen.recheck();
        }
        if (revisionOf(leader) != copied) {
            nodes.progress().detail("A client has written to " + etcd + ". Copying it again");
            copied = stageCopyOf(leader, clock);
        }
        pause(List.of(leader.nodeId()));
        seen.recheck();
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (disk.starts(leader.state().token())) {
                nodes.checkEndedAt(etcd, disk, copied);
            }
        }
    }

    /** During an election, any member that serves. */
    private MemberDisk leader() throws Halt {
        String etcd = rebuild.etcd();
        return seen.disks(rebuild).stream()
                .filter(disk -> disk.node().isPresent() && disk.node().get().serves(etcd))
                .max(Comparator.comparing(disk -> disk.node().get().state(etcd)))
                .orElseThrow(() -> new Halt(ProblemCode.STEP_FAILED, etcd + " has no leader."));
    }

    private long revisionOf(MemberDisk member) throws Halt {
        String unknown = "Member " + member.member() + " does not report its revision.";
        return member.volume()
                .flatMap(seen.now()::holderOf)
                .map(node -> node.revision(rebuild.etcd()))
                .orElse(OptionalLong.empty())
                .orElseThrow(() -> new Halt(ProblemCode.STEP_FAILED, unknown));
    }

    /** Returns a revision that the copy certainly includes. */
    private long stageCopyOf(MemberDisk member, Clock clock) throws Halt {
        long revision = revisionOf(member);
        Path file = newFile();
        nodes.fetchDatabase(rebuild.etcd(), member.nodeId(), file);
        stage(file, clock);
        return revision;
    }

    private void stage(Path database, Clock clock) throws Halt {
        Diagnosis now = seen.now();
        String version = new RebuildChecks(sources, queries, now).version(rebuild);
        boolean bumps = queries.restoreSupport(rebuild.etcd(), version, now) == RestoreSupport.BUMP;
        if (!bumps && !rebuild.restoresBackup()) {
            throw new Halt(ProblemCode.STEP_FAILED, "The nodes have no program that can do it.");
        }
        long known =
                Math.max(
                        now.revision(rebuild.etcd()).orElse(0),
                        incident.revisionBefore(rebuild.etcd()).orElse(0L));
        long revision = bumps ? bumpedRevision(clock.instant(), known) : 0;
        String token = tokenPrefix() + UUID.randomUUID().toString().substring(0, 8);
        List<MemberUrls> urls = MemberUrls.of(seen.etcd(rebuild), now);
        List<NodeActions.Staging> members = new ArrayList<>();
        for (MemberDisk disk : seen.disks(rebuild)) {
            members.add(new NodeActions.Staging(disk, urls.get(members.size())));
        }
        nodes.stage(rebuild.etcd(), database, new ManagerState(token, version), revision, members);
        incident.update(
                log -> {
                    if (hasBegun(seen.etcd(rebuild), now, incident)) {
                        log.restaged.add(rebuild.etcd());
                    }
                    log.tokens.put(rebuild.etcd(), token);
                    log.versions.put(rebuild.etcd(), version);
                    log.bumped.remove(rebuild.etcd());
                    if (bumps) {
                        log.bumped.add(rebuild.etcd());
                    }
                });
    }

    private String tokenPrefix() {
        return incident.folder().getFileName().toString().replaceAll("[^\\w-]", "") + "-";
    }

    /** The programs that restore a database are in the container of etcd-manager. */
    private void startManagers() throws Halt {
        List<String> stopped = new ArrayList<>();
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (disk.node().isEmpty()) {
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        "No node has mounted a volume for member " + disk.member() + ".");
            }
            if (disk.node().get().manager(rebuild.etcd()).isEmpty()) {
                stopped.add(disk.nodeId());
            }
        }
        if (!stopped.isEmpty()) {
            nodes.startEtcd(rebuild.etcd(), stopped);
            seen.recheck();
        }
    }

    /** The plan may have taken an unmounted volume for empty. */
    private void checkNoUnexpectedData() throws Halt {
        for (MemberDisk disk : seen.disks(rebuild)) {
            boolean isExpected =
                    rebuild.discarded().contains(disk.member())
                            || disk.state().token().startsWith(tokenPrefix());
            // A serving quorum fills a new volume with the data that is discarded anyway.
            if (disk.is(Kind.MEMBER)
                    && !isExpected
                    && seen.now().serving(seen.etcd(rebuild)).isEmpty()) {
                incident.update(log -> log.abandon(rebuild));
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        disk.volumeId() + " holds a member. Run recover again for a new plan.");
            }
        }
    }

    /** A compressed etcd snapshot on this machine. */
    private Path database() throws Halt {
        RebuildChecks checks = new RebuildChecks(sources, queries, seen.now());
        List<MemberDisk> disks = seen.disks(rebuild);
        Databases.Local data = checks.checkBackup(rebuild);
        if (rebuild.origin() == Rebuild.Origin.S3_BACKUP) {
            return data.path();
        }
        Path file = newFile();
        nodes.replay(rebuild.etcd(), disks.get(0), checks.version(rebuild), data.path(), file);
        return file;
    }

    private Path newFile() {
        try {
            return sources.databases().newFolder().resolve("db.gz");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** etcd-manager keeps the state file in memory, so it must not run during the switch. */
    void stop() throws Halt {
        if (!unswitched().isEmpty()) {
            pause(seen.now().nodeIds());
        }
    }

    private void pause(List<String> ids) throws Halt {
        seen.stopped().stopping(ids, List.of(rebuild.etcd()), seen.now());
        nodes.pauseEtcd(rebuild.etcd(), ids);
    }

    /** A volume that was created after the staging is empty, and joins like any other. */
    private List<MemberDisk> unswitched() {
        String token = incident.rebuilds().token(rebuild.etcd()).orElseThrow();
        return seen.disks(rebuild).stream()
                .filter(disk -> !disk.starts(token))
                .filter(disk -> disk.hasData(token) || !disk.is(Kind.EMPTY))
                .toList();
    }

    /** Older incident files do not record it. */
    private String stagedVersion() {
        EtcdVersions versions = seen.now().versions(rebuild.etcd());
        String assumed = rebuild.restoresBackup() ? versions.specified() : versions.current();
        return incident.rebuilds().versions.getOrDefault(rebuild.etcd(), assumed);
    }

    void switchAndStart() throws Halt {
        String token = incident.rebuilds().token(rebuild.etcd()).orElseThrow();
        ManagerState state = new ManagerState(token, stagedVersion());
        String encoded = state.encode(MemberUrls.of(seen.etcd(rebuild), seen.now()));
        List<MemberDisk> unswitched = unswitched();
        for (MemberDisk disk : unswitched) {
            if (!disk.hasData(token)) {
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        "The staged data of member " + disk.member() + " was not found.");
            }
        }
        for (MemberDisk disk : unswitched) {
            nodes.switchMember(rebuild.etcd(), disk, token, encoded);
        }
        List<String> holders = seen.now().holders(seen.etcd(rebuild));
        nodes.startEtcd(rebuild.etcd(), holders);
        nodes.awaitMembers(rebuild.etcd(), holders);
    }
}
