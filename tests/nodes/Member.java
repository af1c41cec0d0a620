package nodes;

import practice.VolumeFailure;

import java.util.List;
import java.util.Optional;

/**
 * An etcd volume, and the running node that holds it.
 *
 * @param names of all members of its etcd cluster
 * @param failure of its volume
 */
public record Member(
        String etcd,
        String name,
        List<String> names,
        String volume,
        Disk disk,
        String node,
        Host host,
        Optional<VolumeFailure> failure) {
    public Host.Pod pod() {
        return host.pod(etcd);
    }

    /** Whether its etcd has a process. */
    boolean runs() {
        return !pod().isStopped
                && !pod().isCrashing
                && hasMounted()
                && failure.isEmpty()
                && disk.state.isPresent()
                && !disk.isDamaged();
    }

    /** Whether the volume is in the node's mount table. */
    boolean hasMounted() {
        return !pod().cannotMount && !host.unmounted.contains(volume);
    }

    boolean hasSymptom(VolumeFailure.Symptom symptom) {
        return failure.filter(each -> each.symptom() == symptom).isPresent();
    }

    /** Whether no signal ends its etcd. */
    boolean isStuck() {
        return hasMounted() && hasSymptom(VolumeFailure.Symptom.HANGS);
    }

    /** What probe_volume prints. */
    String probe() {
        if (hasSymptom(VolumeFailure.Symptom.HANGS)) {
            return "hangs";
        }
        if (!hasMounted()) {
            return "unmounted";
        }
        if (hasSymptom(VolumeFailure.Symptom.READ_ONLY)) {
            return "read_only";
        }
        return failure.isPresent() || disk.hasBadInode ? "io_errors" : "works";
    }

    EtcdData newData(String token, List<String> keys) {
        return new EtcdData(etcd, token, name, names, keys);
    }

    static String clusterName(String etcd) {
        return etcd.equals("main") ? "etcd" : "etcd-" + etcd;
    }

    String peerUrl(String member) {
        return "https://%s-%s.internal.%s:2380"
                .formatted(clusterName(etcd), member, host.names.cluster());
    }
}
