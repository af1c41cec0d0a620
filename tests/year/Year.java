package year;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import practice.Cloud;
import practice.PracticeClock;
import practice.World;
import practice.Worlds;

import referee.RefereeEndpoint;

import support.Harness;
import support.RestoreFixture;

import year.KopsCluster.Slot;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs the jobs of a stack for a simulated year. All 36,000 runs would take an hour, so the clock
 * skips quiet days, and most hours of the others. Daily jobs run on every simulated day.
 */
final class Year {
    static final String BACKUP_REGION = "eu-west-1";

    /** A Thursday, so that weeks do not begin with the simulated days. */
    private static final Instant START = Instant.parse("2026-03-05T00:00:00Z");

    /** The first event begins on this day, and the second while the first still lasts. */
    private static final int FIRST = 126;

    private static final int APART = 3;

    /** Every day around a change, both sides of the limits of 7 and 30 days, then ever fewer. */
    private static final List<Integer> DAYS =
            List.of(
                    0, 98, 105, 112, 119, 124, 125, 126, 127, 128, 129, 130, 131, 132, 135, 137,
                    147, 148, 149, 150, 152, 155, 158, 169, 183, 240, 300, 365);

    /** The hours in which the hourly snapshots and copies are taken. */
    private static final Set<Integer> HOURS = Set.of(0, 4);

    private static final int HOUR_OF_EVENTS = 2;
    private static final int HOUR_OF_CHECKS = 4;

    /**
     * @param template of the stack, with a second region
     * @param afterFailover the template of the stack that is then deployed in that region
     * @param isDense whether every hour has a snapshot set on the first two days of an event
     * @param plainJobs by region, the units or CronJobs that run instead of the stack's functions
     */
    record Setup(
            String template,
            String afterFailover,
            boolean isDense,
            Map<String, PlainJobs> plainJobs) {
        Setup(String template, String afterFailover, boolean isDense) {
            this(template, afterFailover, isDense, Map.of());
        }

        Deployment deploy(String region) {
            return new Deployment(region.equals(Worlds.REGION) ? template : afterFailover, region)
                    .running(Optional.ofNullable(plainJobs.get(region)));
        }
    }

    final Cloud cloud;
    final KopsCluster cluster;
    final Oracle oracle;

    /** What the alarms have sent since the day of the first event. */
    final List<Inbox.Email> sent = new ArrayList<>();

    boolean isPaused;
    boolean hasColleague;

    private final Setup setup;
    private final List<Event> events;
    private final List<Event> ongoing = new ArrayList<>();
    private Deployment stack;
    private Optional<Deployment> oldStack = Optional.empty();
    private Instant changedAt = START;
    private String lastCheck = "";
    private final List<Deployment.Run> runsOfToday = new ArrayList<>();

    private Year(Cloud cloud, Setup setup, List<Event> events) {
        this.cloud = cloud;
        this.setup = setup;
        this.events = events;
        cluster = new KopsCluster(cloud);
        oracle = new Oracle(cloud, cluster);
        stack = setup.deploy(Worlds.REGION);
    }

    /** Returns the first breach of each of the oracle's rules. */
    static Map<Oracle.Rule, String> run(Setup setup, List<Event> events) {
        return run(setup, events, Year::live);
    }

    /** The same, and then shows the year. */
    static Map<Oracle.Rule, String> runAndShow(
            Setup setup, List<Event> events, Consumer<Year> look) {
        Consumer<Year> life = Year::live;
        return run(setup, events, life.andThen(look));
    }

    /** The same, but only for the days on which the events begin. */
    static Map<Oracle.Rule, String> runFirstDays(Setup setup, List<Event> events) {
        return run(
                setup,
                events,
                year ->
                        year.live(
                                IntStream.rangeClosed(FIRST - 1, FIRST + APART).boxed().toList()));
    }

    /** Simulates only these days, counted from the first event, and then shows the year. */
    static void runDays(Setup setup, List<Event> events, List<Integer> days, Consumer<Year> look) {
        Consumer<Year> life = year -> year.live(days.stream().map(day -> FIRST + day).toList());
        run(setup, events, life.andThen(look));
    }

    private static Map<Oracle.Rule, String> run(
            Setup setup, List<Event> events, Consumer<Year> life) {
        PracticeClock clock = PracticeClock.manual(START.minus(Duration.ofDays(20)));
        World empty = World.empty("year", "", Worlds.REGION);
        try (Cloud cloud = Cloud.start(empty, RestoreFixture.quick().clock(clock))) {
            Year year = new Year(cloud, setup, events);
            life.accept(year);
            return year.oracle.broken();
        }
    }

    private void live(List<Integer> days) {
        events.forEach(event -> event.prepare(cluster));
        cluster.update();
        for (int day : days) {
            runsOfToday.clear();
            for (int hour = 0; hour < 24; hour++) {
                liveHour(day, hour);
            }
            oracle.checkBackups(stack);
            List<Inbox.Email> emails = stack.inbox().read();
            if (day >= FIRST) {
                sent.addAll(emails);
            }
            for (Event event : ongoing) {
                // No snapshot fails while none is taken.
                boolean hasEffect = !(event == Event.SNAPSHOTS_FAIL && isPaused);
                if (day == firstDayOf(event) && hasEffect && !event.signs().isEmpty()) {
                    oracle.checkFailure(event, runsOfToday);
                    // The check's alarm is on already while another danger lasts.
                    boolean isOnlyDanger =
                            ongoing.stream().noneMatch(e -> e != event && e.endangersData());
                    if (stack.sendsEmails() && isOnlyDanger) {
                        oracle.checkEmails(
                                event, emails.stream().filter(Inbox.Email::isPage).toList());
                    }
                }
            }
        }
    }

    private int firstDayOf(Event event) {
        return FIRST + APART * events.indexOf(event);
    }

    private void live() {
        live(DAYS);
        oracle.checkEnd(stack, "Prune", cluster.region);
        if (cluster.region.equals(Worlds.REGION)) {
            oracle.checkEnd(stack, "PruneCopies", BACKUP_REGION);
        }
    }

    private void liveHour(int day, int hour) {
        Instant start = START.plus(Duration.ofDays(day).plusHours(hour));
        cloud.clock().advanceTo(start);
        if (hour == HOUR_OF_EVENTS) {
            beginAndEndEvents(day);
        }
        if (HOURS.contains(hour) && ongoing.contains(Event.ROLLING_UPDATES)) {
            cluster.rollNextNode();
        }
        if (HOURS.contains(hour)) {
            cloud.clock().advanceTo(start.plusSeconds(120));
            cluster.backUp();
        }
        for (Deployment.Job job : stack.jobs()) {
            if (isDue(job, day, hour)) {
                check(job, run(stack, job, start));
            } else if (isPaused && job.name().equals("Snapshot")) {
                stack.inbox().missed(job);
            }
            if (hasColleague && job.name().equals("Snapshot") && HOURS.contains(hour)) {
                cloud.clock().advance(Duration.ofMinutes(1));
                String etcd = hour == 0 ? "events" : "main";
                Harness.withFewRetries(cloud)
                        .snapshotAll("--region", cluster.region, "--etcd", etcd, "--timeout", "1m");
                cloud.clearJournal();
            }
        }
        // Nobody reads the alarms of a forgotten stack.
        for (Deployment.Job job : oldStack.map(Deployment::jobs).orElse(List.of())) {
            if (isDue(job, day, hour) && !job.name().startsWith("Verify")) {
                run(oldStack.get(), job, start);
            }
        }
    }

    private boolean isDue(Deployment.Job job, int day, int hour) {
        if (job.hour().isPresent()) {
            return job.hour().getAsInt() == hour;
        }
        if (job.name().equals("Snapshot")) {
            boolean isDense = setup.isDense() && (day == FIRST || day == FIRST + 1);
            return !isPaused && (isDense || HOURS.contains(hour));
        }
        return job.name().equals("Copy") ? HOURS.contains(hour) : hour == HOUR_OF_CHECKS;
    }

    private Deployment.Run run(Deployment of, Deployment.Job job, Instant hour) {
        Instant scheduled = hour.plus(Duration.ofMinutes(job.minute()));
        cloud.clock().advanceTo(scheduled);
        oracle.remember();
        return of.run(job, cloud, scheduled);
    }

    private void check(Deployment.Job job, Deployment.Run run) {
        boolean isOfCopies = job.name().contains("Cop");
        // The backup region learns of a change only from the next two copies.
        Instant settled = changedAt.plus(Duration.ofHours(isOfCopies ? 48 : 0));
        boolean isCalm =
                ongoing.stream().noneMatch(Event::isTrouble)
                        && !cloud.clock().now().isBefore(settled);
        oracle.checkAlarm(job.name(), run, isCalm);
        runsOfToday.add(run);
        if (job.name().startsWith("Prune") && run.error().isEmpty()) {
            oracle.checkBound(stack, job.name(), isOfCopies ? BACKUP_REGION : cluster.region);
        }
        if (job.name().equals("VerifySnapshots")) {
            lastCheck = run.log();
        }
    }

    private void beginAndEndEvents(int day) {
        for (Event event : events) {
            int begins = firstDayOf(event);
            if (day == begins) {
                event.begin(this);
                ongoing.add(event);
            } else if (day == begins + event.lasts().toDays()) {
                event.end(this);
                ongoing.remove(event);
            } else {
                continue;
            }
            cluster.update();
            if (day == begins || event.isTrouble()) {
                changedAt = cloud.clock().now();
            }
        }
    }

    /** Every member gets a volume from its last snapshot with the cluster's data. */
    void restore() {
        cluster.recreateAll(this::lastGoodSnapshot);
        oracle.lostAt().ifPresent(this::giveUpSnapshotsSince);
        oracle.dataWasRestored();
    }

    /** A restore by hand that skips later snapshots fails the check, whose hint asks for this. */
    private void giveUpSnapshotsSince(Instant lostAt) {
        for (World.Snapshot snapshot : cloud.snapshots(cluster.region)) {
            if (!snapshot.startAt().isBefore(lostAt)) {
                cloud.put(cluster.region, snapshot.tag("etcd-ops/given-up", "true"));
            }
        }
    }

    private String lastGoodSnapshot(Slot slot) {
        Instant before = oracle.lostAt().orElse(Instant.MAX);
        return cloud.snapshots(cluster.region).stream()
                .filter(snapshot -> snapshot.state().equals("completed"))
                .filter(snapshot -> snapshot.startAt().isBefore(before))
                .filter(snapshot -> slot.etcd().equals(snapshot.tags().get("etcd-ops/etcd")))
                .filter(snapshot -> slot.member().equals(snapshot.tags().get("etcd-ops/member")))
                .max(Comparator.comparing(World.Snapshot::startAt))
                .map(World.Snapshot::id)
                .orElse("");
    }

    void failOver() {
        oldStack = Optional.of(stack);
        stack = setup.deploy(BACKUP_REGION);
        cluster.region = BACKUP_REGION;
        restore();
    }

    void setLifecycleRule(String status, String action) {
        String rules =
                ("<LifecycleConfiguration><Rule><ID>old</ID><Filter><Prefix></Prefix></Filter>"
                                + "<Status>%s</Status>%s</Rule></LifecycleConfiguration>")
                        .formatted(status, action);
        assertDoesNotThrow(() ->
                RefereeEndpoint.local(cloud.endpoint())
                        .s3("PUT /my-kops-state?lifecycle", Worlds.REGION, Map.of(), rules));
    }

    void deleteOldStack() {
        oldStack = Optional.empty();
    }

    /** The operator pastes the deletions that the last check has printed. */
    void deleteFailedSnapshotsAsAdvised() {
        Pattern.compile("delete-snapshot --snapshot-id (snap-\\w+)")
                .matcher(lastCheck)
                .results()
                .map((MatchResult command) -> command.group(1))
                .forEach(snapshot -> cloud.deleteSnapshot(cluster.region, snapshot));
    }
}
