package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;

import restore.Proposal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the data, the nodes' programs and the free space that a rebuild needs. */
record RebuildChecks(RebuildSources sources, NodeQueries nodes, Diagnosis now) {
    private static final long MIB = 1 << 20;
    private static final String HINT = "See runbooks/go-back.md, Troubleshooting";

    /** A new member preallocates two WAL files of 64 MB, and the old one goes on writing. */
    private static final long RESERVE = 256 * MIB;

    Preflight.Check run(Incident incident) {
        List<String> failures = new ArrayList<>();
        for (Rebuild rebuild : now.rebuilds()) {
            EtcdCluster etcd = now.etcd(rebuild.etcd());
            for (Proposal volume : RebuildVolumes.proposals(rebuild, now)) {
                volume.refusals().stream().map(Problem::summary).forEach(failures::add);
            }
            try {
                if (!now.nodes().isEmpty()) {
                    MemberUrls.of(etcd, now);
                }
                if (rebuild.restoresBackup() && !DatabaseSwitch.canResume(etcd, now, incident)) {
                    checkBackup(rebuild);
                }
                if (!rebuild.restoresBackup()
                        && !rebuild.discarded().isEmpty()) { // The damaged data stays.
                    checkSpace(rebuild.etcd(), now.databaseBytes(rebuild.etcd()), now);
                }
            } catch (Halt failed) {
                failures.add(failed.getMessage());
            }
        }
        return new Preflight.Check("recovery point", failures, HINT, true);
    }

    /** Nodes that are not running etcd-manager yet are checked when this is repeated. */
    Databases.Local checkBackup(Rebuild rebuild) throws Halt {
        Databases.Local data = sources.fetch(rebuild, now);
        checkPrograms(rebuild.etcd(), version(rebuild));
        checkSpace(rebuild.etcd(), 2 * data.bytes(), now);
        return data;
    }

    /** The etcd version that starts the data. A bump keeps the one that runs. */
    String version(Rebuild rebuild) throws Halt {
        EtcdVersions versions = now.versions(rebuild.etcd());
        return rebuild.restoresBackup()
                ? versions.forData(sources.fetch(rebuild, now).version(), rebuild.description())
                : versions.current();
    }

    /** For a healthy cluster. A failure is a warning, because volumes can still be restored. */
    Preflight.Check readiness() {
        List<String> failures = new ArrayList<>();
        for (Node node : now.nodes()) {
            if (node.lacksCurl()) {
                failures.add(node.id() + " lacks curl, which a rejoin needs.");
            }
        }
        for (EtcdCluster etcd : now.etcds()) {
            String name = etcd.etcd();
            now.versions(name).whyNoMemberIsAdded().ifPresent(failures::add);
            try {
                MemberUrls.of(etcd, now);
                checkPrograms(name, now.versions(name).current());
                checkSpace(name, 2 * now.databaseBytes(name), now);
            } catch (Halt failed) {
                failures.add(failed.getMessage());
            }
        }
        return new Preflight.Check("rebuild", failures.stream().distinct().toList(), HINT, false);
    }

    /** Fails if the plan would remove a member that etcd-manager does not add again. */
    Optional<Preflight.Check> replacement() {
        List<String> failures = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            if (replacesMember(etcd.etcd())) {
                now.versions(etcd.etcd()).whyNoMemberIsAdded().ifPresent(failures::add);
            }
        }
        String hint = "See runbooks/restore-troubleshooting.md, A member cannot be added";
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of(new Preflight.Check("etcd version", failures, hint, true));
    }

    private boolean replacesMember(String etcd) {
        for (Rebuild rebuild : now.rebuilds()) {
            if (rebuild.etcd().equals(etcd)) {
                return rebuild.origin() == Rebuild.Origin.QUORUM;
            }
        }
        boolean hasOtherWork = now.hasRebuilds() || !now.steps().isEmpty();
        return !hasOtherWork && now.emptyMembers().stream().anyMatch(m -> m.startsWith(etcd + "/"));
    }

    private void checkPrograms(String etcd, String version) throws Halt {
        if (nodes.restoreSupport(etcd, version, now) == RestoreSupport.NOTHING) {
            throw failure("A node lacks etcd " + version + ", or the program that restores it.");
        }
    }

    /** A restore needs twice the database: the received file, and the restored copy. */
    static void checkSpace(String etcd, long bytes, Diagnosis now) throws Halt {
        long needed = bytes + RESERVE;
        for (MemberDisk disk : MemberDisk.of(now.etcd(etcd), now)) {
            Optional<Long> free = disk.node().map(node -> node.freeBytes(disk.volume().get()));
            if (free.isPresent() && free.get() < needed) {
                throw failure(
                        "%s (%s/%s) has %d MiB free, but needs %d MiB."
                                .formatted(
                                        disk.volumeId(),
                                        etcd,
                                        disk.member(),
                                        free.get() / MIB,
                                        needed / MIB));
            }
        }
    }

    private static Halt failure(String why) {
        return new Halt(ProblemCode.CHECK_FAILED, why);
    }
}
