package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;

import image.EtcdVersion;

import restore.Proposal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the data, the nodes' programs and the free space that a rebuild needs. */
record RebuildChecks(RebuildSources sources, NodeQueries nodes, Diagnosis now) {
    private static final long MIB = 1 << 20;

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
                    checkSpace(rebuild, now.databaseBytes(rebuild.etcd()), now);
                }
            } catch (Halt failed) {
                failures.add(failed.getMessage());
            }
        }
        String hint = "See runbooks/go-back.md, Troubleshooting";
        return new Preflight.Check("recovery point", failures, hint, true);
    }

    /** Nodes that are not running etcd-manager yet are checked when this is repeated. */
    Databases.Local checkBackup(Rebuild rebuild) throws Halt {
        Databases.Local data = sources.fetch(rebuild, now);
        String version = now.version(rebuild);
        String minor = new EtcdVersion(version).minor();
        if (minor.isEmpty() || !minor.equals(new EtcdVersion(data.version()).minor())) {
            throw failure(
                    "The %s is from etcd %s, but %s is configured for etcd %s."
                            .formatted(
                                    rebuild.description(),
                                    known(data.version()),
                                    rebuild.etcd(),
                                    known(version)));
        }
        if (nodes.restoreSupport(rebuild.etcd(), version, now) == RestoreSupport.NOTHING) {
            throw failure("A node lacks etcd " + version + ", or the program that restores it.");
        }
        checkSpace(rebuild, 2 * data.bytes(), now);
        return data;
    }

    private static String known(String version) {
        return version.isEmpty() ? "of an unknown version" : version;
    }

    /** A restore needs twice the database: the received file, and the restored copy. */
    static void checkSpace(Rebuild rebuild, long bytes, Diagnosis now) throws Halt {
        long needed = bytes + RESERVE;
        for (MemberDisk disk : MemberDisk.of(now.etcd(rebuild.etcd()), now)) {
            Optional<Long> free = disk.node().map(node -> node.freeBytes(disk.volume().get()));
            if (free.isPresent() && free.get() < needed) {
                throw failure(
                        "%s (%s/%s) has %d MiB free, but needs %d MiB."
                                .formatted(
                                        disk.volumeId(),
                                        rebuild.etcd(),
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
