package output;

import static report.Report.emptyAsNull;

import cluster.Plan;

import tags.Worded;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a command changed in AWS, or would change: the fields {@code plan_id} and {@code changes}.
 */
public final class ChangeSection {
    private final List<Change> changes = new ArrayList<>();
    private String planId = "";

    /**
     * One thing done to AWS, or to be done. {@code before} and {@code after} hold only what
     * differs.
     */
    public record Change(
            String action,
            String resource,
            String etcd,
            String member,
            String reason,
            Map<String, String> before,
            Map<String, String> after,
            Status status) {

        public enum Status implements Worded {
            PLANNED,
            DONE,
            ALREADY,
            FAILED,
            UNDONE,
            NOT_REACHED
        }
    }

    ChangeSection() {}

    public synchronized void add(Change change) {
        changes.add(change);
    }

    public synchronized void set(int place, Change change) {
        changes.set(place, change);
    }

    public synchronized void replace(List<Change> all) {
        changes.clear();
        changes.addAll(all);
    }

    public synchronized List<Change> all() {
        return List.copyOf(changes);
    }

    /** Names the whole plan, before the first change is made. */
    public synchronized void plan(Plan plan) {
        planId = plan.isEmpty() ? "" : plan.id();
    }

    /** The id of a plan that consists of the steps of several commands. */
    public synchronized void planId(String id) {
        planId = id;
    }

    /** Empty if no plan was made. */
    public synchronized String planId() {
        return planId;
    }

    synchronized void write(ObjectNode json) {
        json.put(
                "plan_id",
                planId.isEmpty() && !changes.isEmpty() ? fingerprint() : emptyAsNull(planId));
        ArrayNode list = json.putArray("changes");
        for (Change change : changes) {
            ObjectNode node =
                    list.addObject()
                            .put("action", change.action())
                            .put("resource", change.resource())
                            .put("etcd", emptyAsNull(change.etcd()))
                            .put("member", emptyAsNull(change.member()))
                            .put("reason", emptyAsNull(change.reason()));
            new TreeMap<>(change.before()).forEach(node.putObject("before")::put);
            new TreeMap<>(change.after()).forEach(node.putObject("after")::put);
            node.put("status", change.status().word());
        }
    }

    /** It depends neither on the order of the changes nor on their status. */
    private String fingerprint() {
        List<String> lines =
                changes.stream()
                        .map(c ->
                                String.join(
                                        "\n",
                                        c.action(),
                                        c.resource(),
                                        c.etcd(),
                                        c.member(),
                                        c.before().toString()))
                        .toList();
        return Plan.fingerprint(lines);
    }
}
