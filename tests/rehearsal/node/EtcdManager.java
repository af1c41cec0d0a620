package node;

import java.io.IOException;
import java.util.Optional;

/** etcd-manager on one node: what it does with its volume, and what the controller can tell it to do. */
final class EtcdManager extends NodeProgram {

    EtcdManager(Assignment assignment, Shared shared, NodeEc2 ec2, KopsGeneration generation, NodeLog log) {
        super(assignment, shared, ec2, generation, log);
    }

    @Override
    boolean isWanted(NodeEc2.Volume volume) {
        return true;
    }

    /** From the part of the tag before the slash; etcd-manager reads nothing after it (pkg/volumes/aws/volumes.go). */
    @Override
    String etcdName(NodeEc2.Volume volume) {
        String value = volume.tags().getOrDefault("k8s.io/etcd/" + assignment.etcd(), "");
        return value.isEmpty() ? volume.id() : EtcdSpecs.clusterName(assignment.etcd()) + "-" + value.split("/", 2)[0];
    }

    @Override
    Optional<EtcdLaunch> launch(Held volume) throws IOException {
        Optional<EtcdState> state = EtcdState.read(volume.folder());
        if (state.isEmpty()) {
            log.line("no cluster in the state of " + volume.volume().id() + "; waiting for the controller");
            return Optional.empty();
        }
        EtcdState known = state.get();
        if (!shared.etcd().minor().equals(line(known.etcdVersion()))) {
            throw new IOException("unknown etcd version " + known.etcdVersion() + "; the installed version is "
                    + shared.etcd().version());
        }
        return Optional.of(new EtcdLaunch(volume.etcdName(), known.dataDir(volume.folder()), known));
    }

    /** The cluster that the mounted volume belongs to, if any. */
    synchronized Optional<EtcdState> state() throws IOException {
        return EtcdState.read(holding().folder());
    }

    EtcdState.Member self() throws IOException {
        String name = holding().etcdName();
        Addresses.Address address = shared.addresses().of(assignment.cluster(), name);
        return new EtcdState.Member(name, address.peerUrl(), address.clientUrl());
    }

    synchronized void join(EtcdState state) throws IOException {
        state.write(holding().folder());
        startEtcd();
    }

    private static String line(String version) {
        return version.substring(0, Math.max(0, version.lastIndexOf('.')));
    }
}
