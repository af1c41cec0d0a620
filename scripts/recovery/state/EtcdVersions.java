package scripts.recovery.state;

import image.EtcdVersion;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the etcd version for a rebuild. During an upgrade, the state store, the nodes and the
 * data can each have another one.
 */
public record EtcdVersions(Observation now, String etcd) {
    /** What kops has configured. Empty if it is unknown. */
    public String specified() {
        return now.store(etcd).map(store -> store.version()).orElse("");
    }

    /** From the members' state files. */
    public String current() {
        return ofMembers().stream().max(String::compareTo).orElseGet(() -> available(specified()));
    }

    private List<String> ofMembers() {
        return now.disks(etcd).stream()
                .map(disk -> disk.state().version())
                .filter(version -> !version.isEmpty())
                .toList();
    }

    /**
     * The version that starts restored data. etcd-manager upgrades in place by one minor version.
     * For any other difference, it moves the data to its trashcan (v3.0.20260707,
     * pkg/etcdversions/mappings.go and pkg/controller/upgrade.go).
     */
    public String forData(String written, String description) throws UnusableCopy {
        EtcdVersion data = new EtcdVersion(written);
        EtcdVersion wanted = new EtcdVersion(specified());
        if (!data.upgradesInPlaceTo(wanted)) {
            throw new UnusableCopy(
                    "The %s is from etcd %s, but %s is configured for etcd %s."
                            .formatted(description, known(written), etcd, known(specified())));
        }
        return available(data.minor().equals(wanted.minor()) ? specified() : written);
    }

    private static String known(String version) {
        return version.isEmpty() ? "of an unknown version" : version;
    }

    /**
     * If a node lacks this version, the newest patch of its minor version that all of them have.
     */
    private String available(String preferred) {
        if (isOnAllNodes(preferred)) {
            return preferred;
        }
        String minor = new EtcdVersion(preferred).minor();
        return now.machines()
                .flatMap(machine -> machine.etcdVersions().stream())
                .filter(version -> version.startsWith(minor + ".") && isOnAllNodes(version))
                .reduce((older, newer) -> newer)
                .orElse(preferred);
    }

    private boolean isOnAllNodes(String version) {
        return now.machines().noneMatch(machine -> machine.lacksVersion(version));
    }

    /** Whether etcd-manager has yet to restart restored members with the configured version. */
    public static boolean isUpgradingRestoredData(Observation now) {
        return now.etcdNames().stream()
                .filter(etcd ->
                        now.record().of(etcd).rebuilt().filter(Rebuild::restoresBackup).isPresent())
                .anyMatch(etcd -> now.versions(etcd).isUpgrading());
    }

    private boolean isUpgrading() {
        // etcd-manager upgrades only while every member is healthy (upgrade.go, prepareForUpgrade).
        boolean isComplete = now.voters(etcd).size() == now.etcd(etcd).members().size();
        return isComplete
                && isOnAllNodes(specified())
                && !ofMembers().stream().allMatch(specified()::equals);
    }

    /**
     * Why a removed member would not be added again. The etcd-manager with the lowest name leads.
     * It does nothing without the configured version, and first stores a backup (v3.0.20260707,
     * controller.go, verifyEtcdVersion and addNodeToCluster).
     */
    public Optional<String> whyNoMemberIsAdded() {
        return now.disks(etcd).stream()
                .filter(disk -> disk.node().isPresent())
                .min(Comparator.comparing(MemberDisk::member))
                .flatMap(MemberDisk::node)
                .flatMap(this::whyItAddsNoMember);
    }

    private Optional<String> whyItAddsNoMember(Node leader) {
        if (!specified().isEmpty()
                && leader.machine().shows(machine -> machine.lacksVersion(specified()))) {
            return Optional.of(
                    "etcd-manager on %s lacks the configured etcd %s, so it cannot add a member to %s."
                            .formatted(leader.id(), specified(), etcd));
        }
        return leader.member(etcd)
                .diagnostics()
                .ifRead()
                .flatMap(Diagnostics::failedUpload)
                .map(error ->
                        "etcd-manager on %s cannot store a backup, so it adds no member to %s: %s"
                                .formatted(leader.id(), etcd, error));
    }
}
