package year;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import checks.Account;
import checks.Dangers;

import practice.Cloud;
import practice.StateStore;
import practice.VolumeFailure;
import practice.World;
import practice.Worlds;

import referee.RefereeEndpoint;

import support.Harness;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The accounts that each event of the simulated year leaves, for the properties of the checks. */
public final class YearAccounts {
    private static final Pattern BACKUP =
            Pattern.compile(".*/backups/etcd/([^/]+)/([^/]+Z)-\\d+/_etcd_backup.meta");

    private YearAccounts() {}

    public static List<Account> named(Predicate<String> isWanted) {
        return Stream.of(Event.values())
                .parallel()
                .flatMap(event ->
                        daysOf(event).stream()
                                .filter(days -> isWanted.test(nameOf(event, days)))
                                .map(days -> after(event, days)))
                .toList();
    }

    /** Counted from the event: its first day, and the day on which it ends. Others are skipped. */
    private static List<List<Integer>> daysOf(Event event) {
        return List.of(List.of(-1, 0), List.of(-1, 0, (int) event.lasts().toDays()));
    }

    private static String nameOf(Event event, List<Integer> days) {
        return "year: " + event + ", day " + days.get(days.size() - 1);
    }

    private static Account after(Event event, List<Integer> days) {
        // Only a failover needs the copies, which take much of the time.
        String stack =
                event == Event.FAILOVER
                        ? template(Worlds.REGION, "--template", "--to-region", Year.BACKUP_REGION)
                        : template(Worlds.REGION, "--template");
        Year.Setup setup = new Year.Setup(stack, template(Year.BACKUP_REGION, "--template"), false);
        List<Account> seen = new ArrayList<>();
        Year.runDays(setup, List.of(event), days, year -> seen.add(of(nameOf(event, days), year)));
        return seen.get(0);
    }

    private static String template(String region, String... options) {
        Map<String, String> shell =
                Map.of(
                        "AWS_REGION", region,
                        "KOPS_CLUSTER_NAME", Worlds.CLUSTER,
                        "KOPS_STATE_STORE", StateStore.URL);
        return Harness.scheduled(shell, options).out();
    }

    /** Copies the cluster's region and the state store out of the year's simulator. */
    private static Account of(String name, Year year) {
        year.cluster.backUp();
        Cloud cloud = year.cloud;
        String region = year.cluster.region;
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        year.cluster.members.forEach(member -> zones.put(member, region + member.charAt(0)));
        World spec =
                Worlds.kops(
                        Worlds.CLUSTER, region, Worlds.TagSet.KOPS_1_26, year.cluster.etcds, zones);
        World world =
                new World(
                                name,
                                "",
                                region,
                                spec.instances(),
                                cloud.volumes(region),
                                cloud.snapshots(region),
                                spec.objects())
                        .plus(backups(year));
        Map<String, VolumeFailure> failures = Map.copyOf(cloud.failures());
        String rules = lifecycle(cloud);
        return Account.of(name, world, cloud.clock().now())
                .withSetUp(copy -> {
                    failures.forEach(copy::fail);
                    if (rules.contains("<Rule>")) {
                        Dangers.setLifecycle(copy, rules);
                    }
                });
    }

    private static World.StoredObject[] backups(Year year) {
        int members = year.cluster.members.size();
        return year.cloud.objects().keySet().stream()
                .map(BACKUP::matcher)
                .filter(Matcher::matches)
                .map(key ->
                        StateStore.backup(
                                Worlds.CLUSTER, key.group(1), members, Instant.parse(key.group(2))))
                .flatMap(List::stream)
                .toArray(World.StoredObject[]::new);
    }

    private static String lifecycle(Cloud cloud) {
        RefereeEndpoint endpoint = RefereeEndpoint.local(cloud.endpoint());
        String request = "GET /my-kops-state?lifecycle";
        byte[] reply =
                assertDoesNotThrow(() -> endpoint.s3(request, Worlds.REGION, Map.of(), "")).body();
        return new String(reply, StandardCharsets.UTF_8);
    }
}
