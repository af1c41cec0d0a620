///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Starts the jobs of many stacks in the same second, under EC2's rate limits
//JAVA 25+
//SOURCES ../../scripts/PruneSnapshots.java
//SOURCES ../../scripts/SnapshotAll.java
//SOURCES ../../tests/rehearsal/disk/package-info.java
//SOURCES ../../tests/rehearsal/iam/package-info.java
//SOURCES ../../tests/rehearsal/s3/package-info.java
//SOURCES ../../tests/rehearsal/practice/package-info.java

import aws.Connection;

import command.ReportingCommand;

import output.Console;

import practice.Cloud;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import process.Clock;

import scripts.PruneSnapshots;
import scripts.SnapshotAll;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Each stack is a thread with its own connection and the timeout that it has in Lambda. The limits
 * are in {@code practice.Throttle}. Start it with {@code tests/bench/fleet --stacks}.
 */
public final class StacksBench {
    private static final int STACKS = 30;

    /** Of a day's 24 hourly sets, the default retention keeps one. */
    private static final int EXPIRED = 23;

    private static final int KEPT = 2;

    private static final String WRITES = "DeleteSnapshot|CreateSnapshots";

    private StacksBench() {}

    public static void main(String[] args) throws InterruptedException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.disableEc2Metadata", "true");
        boolean hasPassed;
        if (args[0].equals("snapshot-all")) {
            List<String> options = List.of("--set", "hourly", "--state-store", StateStore.URL);
            hasPassed = measure(Worlds.fleet(STACKS), SnapshotAll::new, options);
        } else {
            World world = Worlds.named("fleet-" + STACKS + "x" + (EXPIRED + KEPT));
            hasPassed =
                    measure(world, PruneSnapshots::new, List.of("--keep-last=" + KEPT, "--yes"));
        }
        System.exit(hasPassed ? 0 : 1);
    }

    private static boolean measure(
            World world, Supplier<ReportingCommand> command, List<String> options)
            throws InterruptedException {
        Settings settings =
                Settings.defaults().emptyPages(false).snapshotTakes(Duration.ofMinutes(1));
        try (Cloud cloud = Cloud.start(world, settings)) {
            StackClock clock = new StackClock();
            List<Supplier<Integer>> runs = new ArrayList<>();
            for (String cluster : clusters(world)) {
                List<String> words = words(cloud, cluster, options);
                runs.add(Connection.beside(() -> run(command.get(), words, clock)));
            }
            while (cloud.journal().stream().noneMatch(call -> call.action().matches(WRITES))) {
                Thread.sleep(200);
            }
            clock.start();
            Map<Integer, Integer> exits = new TreeMap<>();
            runs.forEach(run -> exits.merge(run.get(), 1, Integer::sum));
            System.out.printf(
                    "stacks by exit code: %s; %d s; snapshots: %d before, %d after%n",
                    exits,
                    Duration.ofNanos(clock.nanos()).toSeconds(),
                    world.snapshots().size(),
                    cloud.snapshots().size());
            Map<String, Integer> calls = new TreeMap<>();
            cloud.journal()
                    .forEach(call ->
                            calls.merge(call.action() + " " + call.outcome(), 1, Integer::sum));
            calls.forEach((call, count) -> System.out.printf("%6d %s%n", count, call));
            return exits.equals(Map.of(0, STACKS));
        }
    }

    private static List<String> clusters(World world) {
        return world.instances().stream()
                .map(node -> node.tags().get("KubernetesCluster"))
                .distinct()
                .toList();
    }

    private static List<String> words(Cloud cloud, String cluster, List<String> options) {
        List<String> words = new ArrayList<>(options);
        words.addAll(List.of("--cluster", cluster, "--timeout", "14m", "--region", Worlds.REGION));
        words.addAll(List.of("--endpoint-url", cloud.endpoint().toString()));
        return words;
    }

    private static int run(ReportingCommand command, List<String> words, Clock clock) {
        PrintStream unread = new PrintStream(OutputStream.nullOutputStream());
        Console console = new Console(unread, unread, false, false, Map.of(), clock);
        return command.run(words.toArray(String[]::new), console);
    }

    /**
     * The real clock, except that the time until the first write counts as ten seconds. In Lambda,
     * each stack plans on its own CPU. Here, 30 of them share one with the simulator.
     */
    private static final class StackClock implements Clock {
        private static final Duration PLANNING = Duration.ofSeconds(10);

        private final Instant begun = Instant.now();
        private volatile OptionalLong firstWrite = OptionalLong.empty();

        void start() {
            firstWrite = OptionalLong.of(System.nanoTime());
        }

        @Override
        public long nanos() {
            return firstWrite.isEmpty()
                    ? 0
                    : PLANNING.toNanos() + System.nanoTime() - firstWrite.getAsLong();
        }

        @Override
        public Instant instant() {
            return begun.plusNanos(nanos());
        }

        @Override
        public void await(Object monitor, Duration longest) throws InterruptedException {
            Clock.SYSTEM.await(monitor, longest);
        }
    }
}
