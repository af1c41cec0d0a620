package practice;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The Auto Scaling groups of the control plane (EC2 Auto Scaling API reference, 2011-01-01). kops
 * gives each node a group of its own, whose name is the node's Name tag. A group launches its node
 * only when a call asks for it, so that an outage stays as it was set up.
 */
final class AutoScaling {
    static final String VERSION = "2011-01-01";
    static final String GROUP = "AutoScalingGroupName";

    private record Activity(String group, Instant at, String status, String message) {}

    private final Account account;
    private final InstanceLifecycle lifecycle;
    private final Set<String> suspended = new HashSet<>();
    private final Deque<Activity> activities = new ArrayDeque<>();
    private Set<String> fullZones = Set.of();

    AutoScaling(Account account, InstanceLifecycle lifecycle) {
        this.account = account;
        this.lifecycle = lifecycle;
    }

    void failLaunchesIn(Set<String> zones) {
        fullZones = zones;
    }

    /** By name, with the terminated instances. */
    private Map<String, List<World.Instance>> groups() {
        return account.instances.all().stream()
                .filter(
                        node ->
                                node.tags()
                                        .keySet()
                                        .containsAll(List.of("Name", "k8s.io/role/master")))
                .collect(
                        Collectors.groupingBy(
                                node -> node.tags().get("Name"),
                                TreeMap::new,
                                Collectors.toList()));
    }

    private static List<World.Instance> live(List<World.Instance> nodes) {
        return nodes.stream()
                .filter(node -> !Set.of("shutting-down", "terminated").contains(node.state()))
                .toList();
    }

    void describeGroups(Call call, Xml out) {
        members(out, "AutoScalingGroups", groups().values(), nodes -> writeGroup(nodes, out));
    }

    private static void writeGroup(List<World.Instance> nodes, Xml out) {
        World.Instance model = nodes.get(0);
        out.element(GROUP, model.tags().get("Name")).element("DesiredCapacity", 1);
        out.inside("AvailabilityZones", () -> out.element("member", model.zone()));
        members(
                out,
                "Tags",
                model.tags().entrySet(),
                tag -> out.element("Key", tag.getKey()).element("Value", tag.getValue()));
        members(
                out,
                "Instances",
                live(nodes),
                node ->
                        out.element("InstanceId", node.id())
                                .element("LifecycleState", "InService")
                                .element("HealthStatus", "Healthy"));
    }

    void describeInstances(Call call, Xml out) {
        members(
                out,
                "AutoScalingInstances",
                call.list("InstanceIds.member"),
                id ->
                        out.element("InstanceId", id)
                                .element(GROUP, account.instances.get(id).tags().get("Name")));
    }

    void describeActivities(Call call, Xml out) {
        String group = named(call);
        members(
                out,
                "Activities",
                activities.stream().filter(each -> each.group.equals(group)).toList(),
                each ->
                        out.element(GROUP, group)
                                .element("StartTime", each.at)
                                .element("StatusCode", each.status)
                                .unlessEmpty("StatusMessage", each.message));
    }

    void suspend(Call call, Xml out) {
        suspended.add(named(call));
    }

    void resume(Call call, Xml out) {
        if (suspended.remove(named(call))) {
            update(call, out);
        }
    }

    /** The call succeeds even if the launch fails. Only the group's activities show that. */
    void update(Call call, Xml out) {
        String group = named(call);
        List<World.Instance> nodes = groups().get(group);
        if (suspended.contains(group)
                || !live(nodes).isEmpty()
                || call.integer("DesiredCapacity").orElse(1) == 0) {
            return;
        }
        World.Instance model = nodes.get(0);
        if (fullZones.contains(model.zone()) || call.meets(Fault.Kind.NO_CAPACITY)) {
            String message =
                    "There is not enough capacity in "
                            + model.zone()
                            + ". Launching EC2 instance failed.";
            activities.push(new Activity(group, call.now(), "Failed", message));
        } else {
            lifecycle.run(new Call(runInstances(model), call.now(), Optional.empty()), new Xml());
            activities.push(new Activity(group, call.now(), "Successful", ""));
        }
    }

    private static Map<String, String> runInstances(World.Instance model) {
        Map<String, String> form = new HashMap<>(Map.of("MinCount", "1", "MaxCount", "1"));
        form.put("ImageId", "ami-0123456789abcdef0");
        form.put("Placement.AvailabilityZone", model.zone());
        form.put("TagSpecification.1.ResourceType", "instance");
        int number = 0;
        for (Map.Entry<String, String> tag : model.tags().entrySet()) {
            String prefix = "TagSpecification.1.Tag." + ++number;
            form.put(prefix + ".Key", tag.getKey());
            form.put(prefix + ".Value", tag.getValue());
        }
        return form;
    }

    private String named(Call call) {
        String group = call.required(GROUP);
        if (!groups().containsKey(group)) {
            throw Ec2Error.of("ValidationError", "AutoScalingGroup name not found: %s", group);
        }
        return group;
    }

    private static <T> void members(Xml out, String name, Collection<T> all, Consumer<T> body) {
        out.inside(name, () -> all.forEach(each -> out.inside("member", () -> body.accept(each))));
    }
}
