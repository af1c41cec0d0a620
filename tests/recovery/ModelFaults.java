package recovery;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** What is wrong in {@link ModelNodes} although the members serve, or apart from their data. */
final class ModelFaults {
    /** Stands for a value that has changed on disk. Every copy of the member's database has it. */
    static final String WRONG_VALUE = "/k/wrong";

    /** Data that etcd-manager has moved aside. */
    record Trash(ModelData data, Instant movedAt) {}

    /** By volume, oldest first. */
    final Map<String, List<Trash>> trashcans = new HashMap<>();

    /** The volumes whose member has the wrong value. */
    final Set<String> wrong = new HashSet<>();

    /** The volumes whose member has joined after the others, with the leader's database. */
    final Set<String> filledLater = new HashSet<>();

    /** By function, how many more calls fail. */
    final Map<String, Integer> failures = new HashMap<>();

    /** What a failing call prints. */
    String error = "client_loop: send disconnect: Broken pipe";

    /** The volume whose data a new member copies. */
    String leader = "";

    /** Whether the serving data of main is that of a reset which nobody has accepted. */
    Predicate<ModelData> isReset = data -> false;

    /** Whether the last attempt to copy a member's files has failed. */
    boolean hasUnreadCopy;

    /** Returns whether this call fails. */
    boolean fails(String function, Consumer<String> out) {
        boolean fails = failures.getOrDefault(function, 0) > 0;
        if (fails) {
            failures.merge(function, -1, Integer::sum);
            out.accept(error);
        }
        hasUnreadCopy = function.startsWith("fetch_") ? fails : hasUnreadCopy;
        return fails;
    }

    ModelData asStored(String volume, ModelData data) {
        if (!wrong.contains(volume)) {
            return data;
        }
        List<String> keys = new ArrayList<>(data.keys());
        keys.add(WRONG_VALUE);
        return data.with(keys);
    }

    List<Trash> trashcan(String volume) {
        return trashcans.computeIfAbsent(volume, id -> new ArrayList<>());
    }

    Optional<ModelData> trashed(String volume, String token) {
        return trashcan(volume).stream()
                .map(Trash::data)
                .filter(data -> data.token().equals(token))
                .findFirst();
    }

    void describeTrashcan(String volume, Consumer<String> out) {
        for (Trash trash : trashcan(volume)) {
            long seconds = trash.movedAt().getEpochSecond();
            out.accept("trashed." + trash.data().token() + "=" + seconds + " " + seconds);
        }
    }

    void describeServing(String volume, ModelData data, Consumer<String> out) {
        out.accept("created=" + (filledLater.contains(volume) ? 2000 : 1000));
        out.accept("raft_snapshot=1.snap");
        String pairs =
                data.namespace()
                        .map(
                                value ->
                                        ",\"kvs\":[{\"value\":\""
                                                + Base64.getEncoder().encodeToString(value)
                                                + "\"}]")
                        .orElse("");
        out.accept("kube_system={\"header\":{}" + pairs + "}");
    }

    /** A line of page_checksums or key_checksums. */
    String checksum(String volume) {
        String name =
                Base64.getEncoder().encodeToString(WRONG_VALUE.getBytes(StandardCharsets.UTF_8));
        return name + " " + (wrong.contains(volume) ? "b" : "a").repeat(64);
    }
}
