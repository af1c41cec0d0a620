package scripts.recovery.copies;

import cluster.EtcdCluster;

import image.DatabaseFile;

import report.Problem;

import restore.Proposal;

import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.Machine;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.Survivors;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the data, the nodes' programs and the free space that a rebuild needs. */
public record RebuildChecks(RebuildSources sources, Observation now) {
    private static final long MIB = 1 << 20;
    private static final Remedy HINT = Remedy.troubleshooting("A check fails before the restore");

    /** A new member preallocates two WAL files of 64 MB, and the old one goes on writing. */
    private static final long RESERVE = 256 * MIB;

    public Check of(List<Rebuild> rebuilds) {
        List<String> failures = new ArrayList<>();
        for (Rebuild rebuild : rebuilds) {
            for (Proposal volume :
                    new RebuildVolumes(rebuild.etcd(), Optional.of(rebuild), now).proposals()) {
                volume.refusals().stream().map(Problem::summary).forEach(failures::add);
            }
            try {
                if (!now.nodes().isEmpty()) {
                    now.urls(rebuild.etcd());
                }
                if (rebuild.awaitsMount()) {
                    checkPrograms(rebuild.etcd(), now.versions(rebuild.etcd()).current());
                } else if (Switchover.mustBeStaged(rebuild, now)) {
                    checkBackup(rebuild);
                }
                if (!Survivors.toSetAside(rebuild, now).isEmpty()) {
                    // The damaged data stays.
                    checkSpace(rebuild.etcd(), now.databaseBytes(rebuild.etcd()), now);
                }
            } catch (Halt | UnusableCopy failed) {
                failures.add(failed.getMessage());
            }
        }
        return new Check("recovery point", failures, HINT, true);
    }

    /** Nodes that are not running etcd-manager yet are checked when this is repeated. */
    public LocalCopy checkBackup(Rebuild rebuild) throws Halt, UnusableCopy {
        LocalCopy data = sources.fetch(rebuild, now);
        checkNoCorruption(data.contents(), rebuild);
        checkPrograms(rebuild.etcd(), version(rebuild));
        checkSpace(rebuild.etcd(), 2 * data.bytes(), now);
        return data;
    }

    public static void checkNoCorruption(DatabaseFile data, Rebuild rebuild) throws UnusableCopy {
        if (data.alarms().contains(DatabaseFile.Alarm.CORRUPT)) {
            throw new UnusableCopy(
                    "The alarm CORRUPT is active in "
                            + rebuild.description()
                            + ", so etcd would refuse all requests.");
        }
    }

    /** The etcd version that starts the data. */
    public String version(Rebuild rebuild) throws Halt, UnusableCopy {
        return now.versions(rebuild.etcd())
                .forData(sources.fetch(rebuild, now).version(), rebuild.description());
    }

    /**
     * For a healthy cluster. A failure is a warning, because volumes can still be restored by hand.
     */
    public Check readiness() {
        List<String> failures = new ArrayList<>(lackingCurl());
        for (EtcdCluster etcd : now.etcds()) {
            String name = etcd.etcd();
            now.versions(name).whyNoMemberIsAdded().ifPresent(failures::add);
            try {
                now.urls(name);
                checkPrograms(name, now.versions(name).current());
                checkSpace(name, 2 * now.databaseBytes(name), now);
            } catch (Halt | UnusableCopy failed) {
                failures.add(failed.getMessage());
            }
        }
        return new Check("rebuild", failures.stream().distinct().toList(), HINT, false);
    }

    private List<String> lackingCurl() {
        return now.nodes().stream()
                .filter(node -> node.machine().shows(Machine::lacksCurl))
                .map(node -> node.id() + " lacks curl, which recover can need to add a member.")
                .toList();
    }

    /** Fails if the plan would remove a member that etcd-manager does not add again. */
    public Optional<Check> replacement(List<Rebuild> rebuilds) {
        List<String> failures = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            if (replacesMember(etcd.etcd(), rebuilds)) {
                now.versions(etcd.etcd()).whyNoMemberIsAdded().ifPresent(failures::add);
            }
        }
        Remedy hint = Remedy.troubleshooting("A member cannot be added");
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of(new Check("etcd version", failures, hint, true));
    }

    private boolean replacesMember(String etcd, List<Rebuild> rebuilds) {
        for (Rebuild rebuild : rebuilds) {
            if (rebuild.etcd().equals(etcd)) {
                return rebuild.origin() == Rebuild.Origin.QUORUM;
            }
        }
        return rebuilds.isEmpty()
                && !now.record().of(etcd).hasNewQuorum()
                && now.emptyMembers().stream().anyMatch(m -> m.startsWith(etcd + "/"));
    }

    private void checkPrograms(String etcd, String version) throws UnusableCopy {
        if (sources.readings().restoreSupport(etcd, version, now) == RestoreSupport.NOTHING) {
            throw new UnusableCopy(
                    "A node lacks etcd " + version + ", or the program that restores it.");
        }
    }

    /** A restore needs twice the database: the received file, and the restored copy. */
    public static void checkSpace(String etcd, long bytes, Observation now) throws Halt {
        long needed = bytes + RESERVE;
        for (MemberDisk disk : now.disks(etcd)) {
            Optional<Long> free = disk.usableBytes();
            if (free.isPresent() && free.get() < needed) {
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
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
}
