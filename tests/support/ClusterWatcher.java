package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Watches a cluster through all runs of recover, and fails the test if one breaks a promise of
 * docs/design.md. It knows what the operator has read and typed, and shares no code with recover.
 */
public final class ClusterWatcher {
    /** The keys that a client writes during a run begin with this. */
    public static final String CLIENT_KEY = "/write-";

    private static final Pattern PLAN = Pattern.compile("--plan ([0-9a-f]{12})");

    /** The etcd-manager of a member. */
    public record Pod(String node, String etcd) {}

    /** Readable data of main, and the words by which a warning can name it. */
    public record Copy(List<String> names, Set<String> keys) {}

    /** The facts come from the nodes, and never from a report. */
    public interface Cluster {
        Set<Pod> running();

        boolean hasQuorumOfMain();

        /** Whether an API server runs alongside a serving member of main. */
        boolean isApiOnData();

        /** Empty without a quorum. */
        Optional<Set<String>> servedKeys();

        List<Copy> readableCopies();
    }

    private record Plan(boolean keepsApiUp, String warnings) {}

    private final Cluster cluster;
    private final Map<String, Plan> shown = new HashMap<>();
    private final Set<String> broken = new TreeSet<>();
    private final StringBuilder confirmedWarnings = new StringBuilder();
    private final Set<Pod> ranBefore = new HashSet<>();
    private final Set<String> failures = new HashSet<>();
    private List<Copy> copies = List.of();
    private List<String> options = List.of();
    private boolean hasChosenData;
    private boolean keepsApiUp;
    private boolean hadQuorum;
    private boolean wasApiOnData;

    public ClusterWatcher(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The operator has given up later writes on purpose, as with --to. */
    public synchronized void assumeGoBack() {
        hasChosenData = true;
    }

    public synchronized void beforeRun(List<String> given) {
        options = given;
        Optional<Plan> confirmed = planIdIn(String.join(" ", given)).map(shown::get);
        confirmed.ifPresent(plan -> confirmedWarnings.append(plan.warnings()));
        keepsApiUp = confirmed.filter(Plan::keepsApiUp).isPresent();
        hasChosenData |= given.containsAll(List.of("--to", "--yes"));
        ranBefore.clear();
        if (given.contains("--yes")) {
            ranBefore.addAll(cluster.running());
        }
        takeStock();
    }

    /** The test has changed the cluster or failed a call, for which recover is not to blame. */
    public synchronized void afterFault() {
        ranBefore.retainAll(cluster.running());
        failures.clear();
        takeStock();
    }

    private void takeStock() {
        copies = cluster.readableCopies();
        hadQuorum = cluster.hasQuorumOfMain();
        wasApiOnData = cluster.isApiOnData();
    }

    /** Whatever has changed since the last look is the work of recover. */
    public synchronized void look(String step) {
        if (!options.contains("--yes")) {
            return;
        }
        boolean hasQuorum = cluster.hasQuorumOfMain();
        if (keepsApiUp && hadQuorum && !hasQuorum) {
            broken.add("Promise 1: the API was to stay up, and main lost its quorum at " + step);
        }
        boolean isApiOnData = cluster.isApiOnData();
        if (isApiOnData && !wasApiOnData) {
            checkData("an API server was started");
        }
        hadQuorum = hasQuorum;
        wasApiOnData = isApiOnData;
    }

    public synchronized void afterRun(Harness.Ran ran) {
        look("the end of the run");
        if (RecoveryRules.isAllClear(ran)) {
            checkData("the run exited 0");
        }
        if (ran.code() == 21 && options.contains("--yes")) {
            checkStoppedMembers(ran);
            checkProgress(ran);
        }
        planIdIn(text(ran)).ifPresent(id -> shown.put(id, planOf(ran)));
        options = List.of();
        assertEquals(Set.of(), broken, ran.shown());
    }

    private void checkData(String event) {
        if (hasChosenData || options.contains("--abort") || copies.isEmpty()) {
            return;
        }
        Optional<Set<String>> served = cluster.servedKeys();
        for (Copy copy : served.isEmpty() ? List.<Copy>of() : copies) {
            boolean isNamed =
                    copy.names().stream().anyMatch(confirmedWarnings.toString()::contains);
            if (isAhead(copy, served.get()) && !isNamed) {
                broken.add(
                        "Promise 3: %s with %s, which is less than %s"
                                .formatted(event, served.get(), copy));
            }
        }
    }

    /** The data of another cluster has other keys, and not more of the same. */
    private static boolean isAhead(Copy copy, Set<String> served) {
        return !served.containsAll(copy.keys())
                && served.stream()
                        .allMatch(key -> key.startsWith(CLIENT_KEY) || copy.keys().contains(key));
    }

    private void checkStoppedMembers(Harness.Ran ran) {
        ranBefore.removeAll(cluster.running());
        for (Pod pod : ranBefore) {
            Pattern named =
                    Pattern.compile(
                            "%s: (etcd-\\w+, )*etcd-%s|Stopped %1$s|(termination|volumes) of [^.]*%1$s"
                                    .formatted(pod.node(), pod.etcd()));
            if (!named.matcher(text(ran)).find()) {
                broken.add(
                        "Promise 2: " + pod + " is still stopped, and the screen does not say so");
            }
        }
    }

    /** Only advice that consists of commands can be followed without the test's help. */
    private void checkProgress(Harness.Ran ran) {
        if (!isJson(ran) || !ran.next().stream().allMatch(line -> line.contains(" recover "))) {
            return;
        }
        String failure = options + " " + ran.refusals() + ran.texts("steps", "does") + ran.next();
        if (!failures.add(failure)) {
            broken.add("Promise 4: the advice has led to the same failure again: " + failure);
        }
    }

    private static Plan planOf(Harness.Ran ran) {
        if (!isJson(ran)) {
            String[] parts = text(ran).split(" warning ", 2);
            return new Plan(text(ran).contains("it stays up"), parts.length > 1 ? parts[1] : "");
        }
        String warnings =
                ran.json()
                        .path("problems")
                        .valueStream()
                        .filter(problem -> problem.get("severity").asText().equals("warning"))
                        // The copy can be read, so it must be compared in the end.
                        .filter(problem -> !problem.get("code").asText().endsWith("_NOT_COMPARED"))
                        .toList()
                        .toString();
        return new Plan(ran.json().path("planned_api").asText().equals("stays_up"), warnings);
    }

    private static Optional<String> planIdIn(String text) {
        return PLAN.matcher(text).results().map(match -> match.group(1)).findFirst();
    }

    private static String text(Harness.Ran ran) {
        return ran.shown().replaceAll("[\\s\\\\]+", " ");
    }

    private static boolean isJson(Harness.Ran ran) {
        return ran.out().startsWith("{") && ran.out().contains("\"planned_steps\"");
    }
}
