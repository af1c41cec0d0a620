package scripts.recovery;

import cluster.Instance;
import cluster.Volume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a running control-plane node says about itself.
 *
 * @param values the output of {@code describe_here} in {@code runbooks/on-a-node.sh}
 * @param failure why the node could not be asked
 */
record Node(Instance instance, Map<String, String> values, Optional<String> failure) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The state of one etcd member. */
    enum State {
        UNKNOWN,
        NOT_RUNNING,
        NO_ANSWER,
        NO_LEADER,
        FOLLOWER,
        LEADER
    }

    static Node parse(Instance instance, NodeCommands.Output output) {
        Map<String, String> values = new HashMap<>();
        for (String line : output.lines()) {
            String[] pair = line.split("=", 2);
            if (pair.length == 2) {
                values.put(pair[0], pair[1]);
            }
        }
        if (output.isSuccess() && values.containsKey("runtime")) {
            return new Node(instance, values, Optional.empty());
        }
        // Each failed login has a line of its own.
        String failure = String.join("; ", output.lines()).replace(instance.id() + ": ", "");
        return new Node(
                instance,
                Map.of(),
                Optional.of(failure.isEmpty() ? "The node did not report its state." : failure));
    }

    String id() {
        return instance.id();
    }

    private Optional<String> value(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    boolean runsApiServer() {
        return value("api_server").isPresent();
    }

    boolean isApiServerReady() {
        return value("api_ready").isPresent();
    }

    /** The user that EC2 Instance Connect logged in as. Empty for the operator's own access. */
    Optional<String> temporaryKeyUser() {
        return value("temporary_key_user");
    }

    /** Whether the machine confirmed that it is this instance. */
    boolean isIdentified() {
        return value("identified").isPresent();
    }

    boolean hasBooted() {
        return value("booted").isPresent();
    }

    boolean hasRuntime() {
        return value("runtime").isPresent();
    }

    /** From the manifest of etcd-manager. Empty if there is none. */
    Optional<String> backupStore(String etcd) {
        return value(etcd + ".store").map(url -> url.replaceFirst("/+$", ""));
    }

    /** The process id of etcd-manager, which changes when it restarts. */
    Optional<String> manager(String etcd) {
        return value(etcd + ".manager");
    }

    /** Whether the node has mounted this volume, and found no member on it. */
    boolean hasMountedEmpty(Volume volume) {
        return List.of(value("empty_volumes").orElse("").split(" ")).contains(volume.id());
    }

    /** Whether the node has mounted this volume, and can read it. */
    boolean hasMounted(Volume volume) {
        return values.containsKey(volume.id() + ".state");
    }

    ManagerState managerState(Volume volume) {
        return value(volume.id() + ".state").map(ManagerState::parse).orElse(ManagerState.NONE);
    }

    /** The tokens under which the volume has data. */
    List<String> tokens(Volume volume) {
        return List.of(value(volume.id() + ".tokens").orElse("").split(" "));
    }

    long freeBytes(Volume volume) {
        return number(volume.id() + ".free_kib") * 1024;
    }

    private long number(String name) {
        return value(name).filter(text -> text.matches("\\d{1,15}")).map(Long::valueOf).orElse(0L);
    }

    /** From the manifest of etcd-manager. Empty if it is not set. */
    String flag(String etcd, String name) {
        return value(etcd + "." + name).orElse("");
    }

    long databaseBytes(String etcd) {
        return status(etcd).path("dbSize").asLong();
    }

    /** Why it is unknown whether the running member has a quorum. */
    Optional<String> etcdctlFailure(String etcd) {
        return value(etcd + ".error")
                .map(EtcdctlError::new)
                .filter(error -> !error.meansNotServing())
                .map(EtcdctlError::cause);
    }

    /** Whether the member answers a linearizable read, which needs a quorum. */
    boolean serves(String etcd) {
        return value(etcd + ".serves").isPresent();
    }

    boolean runs(String etcd) {
        return value(etcd + ".process").isPresent();
    }

    /** Whether the member reported no leader, and was not given time to elect one. */
    boolean skippedRead(String etcd) {
        return value(etcd + ".read_skipped").isPresent();
    }

    State state(String etcd) {
        JsonNode status = status(etcd);
        if (failure.isPresent() || etcdctlFailure(etcd).isPresent()) {
            return State.UNKNOWN;
        }
        if (serves(etcd)) {
            boolean leads = status.path("leader").equals(status.at("/header/member_id"));
            return leads && status.has("leader") ? State.LEADER : State.FOLLOWER;
        }
        if (!runs(etcd)) {
            return State.NOT_RUNNING;
        }
        return status.isMissingNode() ? State.NO_ANSWER : State.NO_LEADER;
    }

    OptionalLong revision(String etcd) {
        JsonNode revision = status(etcd).at("/header/revision");
        return revision.isNumber() ? OptionalLong.of(revision.asLong()) : OptionalLong.empty();
    }

    private JsonNode status(String etcd) {
        try {
            return JSON.readTree(value(etcd + ".status").orElse("[]")).at("/0/Status");
        } catch (JsonProcessingException garbled) {
            return JSON.missingNode();
        }
    }
}
