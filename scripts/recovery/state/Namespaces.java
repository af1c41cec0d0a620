package scripts.recovery.state;

import image.KubeSystem;
import image.Revisions.Revision;

import java.util.Optional;

/** The namespaces that identify the data of main. Each is empty if main does not have it. */
public record Namespaces(Optional<Revision> kubeSystem, Optional<Revision> kubePublic) {
    public Optional<KubeSystem> identity() {
        return kubeSystem.map(write -> KubeSystem.parse(write.value()));
    }
}
