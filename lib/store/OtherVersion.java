package store;

import cluster.CommandWords;

import report.Problem;

import tags.ProblemCode;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What happens to restored data if etcd-manager's spec has another etcd version. A member starts
 * with the version that wrote its data. etcd-manager then upgrades in place by at most one minor
 * version, and otherwise restores a backup into a new etcd cluster (v3.0.20260707, etcdserver.go,
 * upgrade.go and mappings.go).
 *
 * @param data the etcd version that wrote the data
 */
public record OtherVersion(BackupStore store, String data) {
    private static final Pattern MINOR = Pattern.compile("v?\\d+\\.(\\d{1,4})(\\D.*)?");

    /** Empty if the versions are the same, or one of them is unknown. */
    public static Optional<OtherVersion> of(BackupStore store, String data) {
        boolean areKnown = minor(data) > 0 && minor(store.version()) > 0;
        return areKnown && !data.equals(store.version())
                ? Optional.of(new OtherVersion(store, data))
                : Optional.empty();
    }

    /** 0 if it is unknown. */
    private static int minor(String version) {
        Matcher parts = MINOR.matcher(version);
        return parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
    }

    /** Whether the nodes' kops version matters. */
    public boolean isOtherMinor() {
        return minor(data) != minor(store.version());
    }

    /**
     * No advice lowers the configured version, because etcd-manager would then move newer data to
     * its trashcan.
     *
     * @param kops the version that last updated the cluster; empty if it is unknown
     */
    public Problem warning(String kops, boolean hasSurvivor) {
        int distance = minor(store.version()) - minor(data);
        if (!isShippedWith(minor(kops))) {
            return warning(
                    "kops %s does not ship etcd %s, so its nodes cannot start this data"
                            .formatted(kops, data),
                    "use a later snapshot set, or first see runbooks/before-maintenance.md, Your kops version does not ship your etcd version");
        }
        if (distance < 0) {
            String version = CommandWords.quoted(data);
            return warning(
                    "Configure the data's version before you start etcd, or etcd-manager moves the data to its trashcan",
                    "%s --etcd-version=%s configure-cluster"
                            .formatted(BackupFindings.managerCommand(store), version));
        }
        if (distance > 0 && hasSurvivor) {
            // etcd v3.5.21, server/etcdserver/api/membership/downgrade.go
            return warning(
                    "If the survivor was upgraded, the restored members cannot join it",
                    "keep the configured version. Use a later snapshot set, or run recover, which needs only the survivor");
        }
        String upgrade =
                distance > 1
                        ? "replaces the etcd cluster with a backup of it"
                        : "upgrades the data in place";
        String unknown =
                distance > 0 && kops.isEmpty()
                        ? ". It is unknown whether the nodes still have etcd " + data
                        : "";
        return warning(
                "Once all members are healthy, etcd-manager " + upgrade + unknown,
                ProblemCode.OTHER_VERSION.remedy());
    }

    private Problem warning(String consequence, String hint) {
        String summary =
                "the data was written by etcd %s, and etcd-manager's spec has %s. %s"
                        .formatted(data, store.version(), consequence);
        return Problem.warning(ProblemCode.OTHER_VERSION, store.etcd(), summary, hint);
    }

    /**
     * As in pkg/model/components/etcdmanager/options.go of kops 1.26.0 to 1.36.2.
     *
     * @param kops its minor version, or 0
     */
    private boolean isShippedWith(int kops) {
        return switch (minor(data)) {
            case 1 -> kops < 27;
            case 2, 3 -> kops < 28;
            case 4 -> kops < 36;
            case 6 -> kops == 0 || kops >= 34;
            default -> true;
        };
    }
}
