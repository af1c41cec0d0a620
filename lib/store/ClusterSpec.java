package store;

import account.VolumeSettings;

import cluster.MemberSpec;

import tags.ValueForms;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The parts of a kops cluster spec that concern etcd.
 *
 * @param configBase where kops writes the files that nodes read
 * @param backupStores the URL for each etcd cluster that names one
 * @param members by etcd cluster
 * @param backupIntervals for each etcd cluster that sets one
 * @param unmanaged the etcd clusters that run without etcd-manager, and so without S3 backups
 * @param ignored the names of etcd clusters that kops cannot have written
 */
public record ClusterSpec(
        Optional<String> configBase,
        Map<String, String> backupStores,
        Map<String, List<MemberSpec>> members,
        Map<String, Duration> backupIntervals,
        Set<String> unmanaged,
        List<String> ignored) {
    static final ClusterSpec EMPTY =
            new ClusterSpec(Optional.empty(), Map.of(), Map.of(), Map.of(), Set.of(), List.of());

    /** A duration as Go writes it, such as 1h30m0s. */
    private static final Pattern DURATION_PART =
            Pattern.compile("(\\d{1,9}(?:\\.\\d+)?)(h|m(?!s)|s)");

    public static ClusterSpec parse(byte[] yaml) {
        YamlMapping spec = YamlMapping.parse(yaml).mapping("spec");
        Map<String, String> stores = new HashMap<>();
        Map<String, List<MemberSpec>> members = new HashMap<>();
        Map<String, Duration> intervals = new HashMap<>();
        Set<String> unmanaged = new HashSet<>();
        List<String> ignored = new ArrayList<>();
        for (YamlMapping etcd : spec.list("etcdClusters")) {
            String name = name(etcd);
            if (!ValueForms.isEtcdName(name)) {
                ignored.add(name);
                continue;
            }
            etcd.mapping("manager")
                    .text("backupInterval")
                    .ifPresent(text -> intervals.put(name, duration(text)));
            if (!usesManager(etcd, spec.text("kubernetesVersion").orElse(""))) {
                unmanaged.add(name);
            }
            etcd.mapping("backups").url("backupStore").ifPresent(url -> stores.put(name, url));
            members.put(name, etcd.list("etcdMembers").stream().map(ClusterSpec::member).toList());
        }
        return new ClusterSpec(
                spec.url("configBase"),
                Map.copyOf(stores),
                Map.copyOf(members),
                Map.copyOf(intervals),
                Set.copyOf(unmanaged),
                List.copyOf(ignored));
    }

    /** The default of the provider is that of kops 1.12.0 (pkg/model/components/etcd.go). */
    private static boolean usesManager(YamlMapping etcd, String kubernetes) {
        boolean isBefore112 = kubernetes.matches("v?1\\.(\\d|1[01])(\\D.*)?");
        return etcd.text("provider")
                .map(provider -> !provider.equalsIgnoreCase("Legacy"))
                .orElse(!isBefore112 || etcd.has("manager"));
    }

    private static Duration duration(String text) {
        double seconds = 0;
        for (MatchResult part : DURATION_PART.matcher(text).results().toList()) {
            int unit = Map.of("h", 3600, "m", 60, "s", 1).get(part.group(2));
            seconds += Double.parseDouble(part.group(1)) * unit;
        }
        return Duration.ofSeconds(Math.round(seconds));
    }

    /** The backup store that the spec names, otherwise the default of kops below this base. */
    String backupStore(String etcd, String base) {
        return backupStores.getOrDefault(etcd, base + "/backups/etcd/" + etcd);
    }

    private static MemberSpec member(YamlMapping member) {
        VolumeSettings volume =
                new VolumeSettings(
                        number(member, "volumeSize"),
                        member.text("volumeType").orElse(""),
                        number(member, "volumeIops"),
                        number(member, "volumeThroughput"));
        return new MemberSpec(
                name(member),
                member.text("instanceGroup").orElse(""),
                volume,
                member.value("encryptedVolume", Boolean.class),
                member.text("kmsKeyId").orElse(""));
    }

    private static int number(YamlMapping member, String key) {
        return member.value(key, Integer.class).filter(number -> number > 0).orElse(0);
    }

    private static String name(YamlMapping named) {
        return named.text("name")
                .orElseThrow(() -> new DamagedFile("has an unnamed etcd cluster or member"));
    }
}
