package year;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;
import practice.Worlds;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A schedule that is left alone for a year keeps its backups, and raises the right alarms. */
@Execution(ExecutionMode.CONCURRENT)
class YearTest {
    /** With two snapshot sets on a simulated day, the default policy would keep most of them. */
    private static final String SMALL_POLICY = "--keep-hourly 4 --keep-daily 4 --keep-weekly 4";

    private static Harness.Ran scheduled(String region, String options) {
        Map<String, String> shell =
                Map.of(
                        "AWS_REGION", region,
                        "KOPS_CLUSTER_NAME", Worlds.CLUSTER,
                        "KOPS_STATE_STORE", StateStore.URL);
        return Harness.scheduled(shell, options.split(" +"));
    }

    private static String template(String region, String options) {
        return scheduled(region, "--template " + options).out();
    }

    /** The same schedule as units or as CronJobs. */
    private static Year.Setup setup(String mode, Path folder) {
        Map<String, PlainJobs> jobs = new HashMap<>();
        for (String region : List.of(Worlds.REGION, Year.BACKUP_REGION)) {
            String copies =
                    region.equals(Worlds.REGION) ? " --to-region " + Year.BACKUP_REGION : "";
            String options = " " + SMALL_POLICY + copies;
            if (mode.equals("systemd")) {
                scheduled(region, "--systemd " + folder.resolve(region) + options);
                jobs.put(region, PlainJobs.ofUnits(folder.resolve(region)));
            } else {
                JsonNode list = scheduled(region, "--cronjob etcd-ops:1" + options).json();
                jobs.put(region, PlainJobs.ofCronJobs(list));
            }
        }
        Year.Setup stack = setup(SMALL_POLICY);
        return new Year.Setup(stack.template(), stack.afterFailover(), false, jobs);
    }

    private static Year.Setup setup(String policy) {
        return new Year.Setup(
                template(Worlds.REGION, policy + " --to-region " + Year.BACKUP_REGION),
                template(Year.BACKUP_REGION, policy),
                policy.isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void the_default_schedule_survives(Event event) {
        assertEquals(Map.of(), Year.run(setup(""), List.of(event)));
    }

    static Stream<Arguments> modesAndEvents() {
        return Stream.of("systemd", "cronjob")
                .flatMap(mode -> Stream.of(Event.values()).map(event -> arguments(mode, event)));
    }

    @ParameterizedTest
    @MethodSource("modesAndEvents")
    @Tag("slow")
    void units_and_cronjobs_fail_only_while_the_data_is_in_danger(
            String mode, Event event, @TempDir Path folder) {
        assertEquals(Map.of(), Year.run(setup(mode, folder), List.of(event)));
    }

    @ParameterizedTest
    @CsvSource({"systemd, BLANK_VOLUMES", "cronjob, VOLUME_MISSING", "systemd, ROLLING_UPDATES"})
    @Tag("ci")
    void units_and_cronjobs_notice_an_event_on_its_first_day(
            String mode, Event event, @TempDir Path folder) {
        assertEquals(Map.of(), Year.runFirstDays(setup(mode, folder), List.of(event)));
    }

    static List<List<Event>> pairs() {
        List<List<Event>> pairs = new ArrayList<>();
        for (Event first : Event.values()) {
            for (Event second : Event.values()) {
                // The rule changes no snapshot, so only the test of the pages has its pairs.
                if (first != Event.EXPIRY_RULE && first.compareTo(second) < 0) {
                    pairs.add(List.of(first, second));
                }
            }
        }
        return pairs;
    }

    @ParameterizedTest
    @MethodSource("pairs")
    @Tag("slow")
    void the_schedule_survives(List<Event> pair) {
        assertEquals(Map.of(), Year.run(setup(SMALL_POLICY), pair));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_ADDED, VOLUME_MISSING",
        "BLANK_VOLUMES, ETCD_REMOVED",
        "MANUAL_SETS, FAILOVER"
    })
    @Tag("ci")
    void the_schedule_survives_a_sample_of_the_pairs(Event first, Event second) {
        the_schedule_survives(List.of(first, second));
    }

    /**
     * By alarm, the states that it has sent. The one for precautions must begin first, and end
     * last.
     */
    private static Map<String, List<Inbox.State>> sentIn(List<Event> events) {
        List<Inbox.Email> sent = new ArrayList<>();
        assertEquals(
                Map.of(),
                Year.runAndShow(setup(SMALL_POLICY), events, year -> sent.addAll(year.sent)));
        if (events.contains(Event.EXPIRY_RULE)) {
            assertEquals("PrecautionsAlarm", sent.getFirst().alarm());
            assertEquals("PrecautionsAlarm", sent.getLast().alarm());
        }
        return sent.stream()
                .collect(
                        Collectors.groupingBy(
                                Inbox.Email::alarm,
                                TreeMap::new,
                                Collectors.mapping(Inbox.Email::state, Collectors.toList())));
    }

    private static Map<String, List<Inbox.State>> onceEach(String alarms) {
        Map<String, List<Inbox.State>> states = new TreeMap<>();
        for (String alarm : alarms.split(" ")) {
            states.put(alarm + "Alarm", List.of(Inbox.State.ALARM, Inbox.State.OK));
        }
        return states;
    }

    /** Each with the alarms of the check, and of the other jobs that it stops. */
    static Stream<Arguments> dangers() {
        return Stream.of(
                arguments(Event.VOLUME_MISSING, "Verify Prune VerifyCopies PruneCopies"),
                arguments(Event.SNAPSHOTS_FAIL, "Verify Snapshot Prune VerifyCopies PruneCopies"),
                arguments(Event.BLANK_VOLUMES, "Verify"),
                arguments(Event.PAUSE, "Verify Snapshot Prune VerifyCopies PruneCopies"));
    }

    @ParameterizedTest
    @MethodSource("dangers")
    @Tag("slow")
    void a_danger_pages_once_and_sends_its_end(Event danger, String alarms) {
        assertEquals(onceEach(alarms), sentIn(List.of(danger)));
    }

    @ParameterizedTest
    @MethodSource("dangers")
    @Tag("slow")
    void a_danger_does_the_same_while_a_precaution_lasts(Event danger, String alarms) {
        assertEquals(onceEach(alarms + " Precautions"), sentIn(List.of(Event.EXPIRY_RULE, danger)));
    }

    @Test
    @Tag("ci")
    void blank_volumes_page_once_while_a_precaution_lasts() {
        a_danger_does_the_same_while_a_precaution_lasts(Event.BLANK_VOLUMES, "Verify");
    }

    /** Only the zip was upgraded, so the jobs have their old options and IAM policies. */
    @ParameterizedTest
    @ValueSource(strings = {"547283c", "af995b8", "ce119820", "8625c4a7"})
    @Tag("slow")
    void a_released_stack_survives(String commit) throws IOException {
        String template = Files.readString(Path.of("tests/released", commit + "-stack.json"));
        List<Event> events = List.of(Event.BLANK_VOLUMES, Event.ETCD_REMOVED);
        assertEquals(Map.of(), Year.run(new Year.Setup(template, "", true), events));
    }
}
