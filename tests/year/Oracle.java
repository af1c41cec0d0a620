package year;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Knows which backups a year must leave, and which alarms it must raise. It reads only the
 * simulator and the stack, and uses no code of the commands.
 */
final class Oracle {
    enum Rule {
        COVERAGE,
        COVERAGE_OF_COPIES,
        LAST_GOOD_SET,
        ALARM_FIRES,
        ALARM_CLEARS,
        JOB_FAILS,
        EMAIL_ARRIVES,
        EMAIL_EXPLAINS,
        BOUNDED
    }

    /** The snapshots of one etcd cluster in one snapshot set, if every member has one. */
    private record Backup(String region, boolean isCopy, String set, String etcd, Instant at) {}

    private enum Period {
        HOUR("--keep-hourly", 1),
        DAY("--keep-daily", 24),
        WEEK("--keep-weekly", 168);

        /** Every period starts a whole number of its lengths after a Monday at 00:00. */
        private static final Instant MONDAY = Instant.parse("2024-01-01T00:00:00Z");

        private final String option;
        private final int hours;

        Period(String option, int hours) {
            this.option = option;
            this.hours = hours;
        }

        Instant startOf(Backup backup) {
            long periods = Duration.between(MONDAY, backup.at).toHours() / hours;
            return MONDAY.plus(Duration.ofHours(periods * hours));
        }
    }

    private final Cloud cloud;
    private final KopsCluster cluster;
    private final Set<Backup> ever = new HashSet<>();
    private final List<Backup> lastGood = new ArrayList<>();
    private final Map<Rule, String> broken = new TreeMap<>();
    private Optional<Instant> lostAt = Optional.empty();

    Oracle(Cloud cloud, KopsCluster cluster) {
        this.cloud = cloud;
        this.cluster = cluster;
    }

    /** The first breach of each rule. */
    Map<Rule, String> broken() {
        return broken;
    }

    Optional<Instant> lostAt() {
        return lostAt;
    }

    /** Must be called before anything may delete snapshots. */
    void remember() {
        ever.addAll(present());
    }

    void dataWasLost() {
        lostAt = Optional.of(cloud.clock().now());
        for (String region : List.of(Worlds.REGION, Year.BACKUP_REGION)) {
            boolean areCopies = !region.equals(cluster.region);
            if (areCopies && region.equals(Worlds.REGION)) {
                continue;
            }
            newest(in(region, areCopies).and(of("main"))).ifPresent(lastGood::add);
        }
    }

    void dataWasRestored() {
        lostAt = Optional.empty();
    }

    /** Checks what the stack's pruning has left. */
    void checkBackups(Deployment stack) {
        List<Backup> present = present();
        Predicate<Backup> own = in(cluster.region, false);
        checkCoverage(Rule.COVERAGE, stack, "Prune", own, present.stream().filter(own).toList());
        // The day's first set is the one that is due for the backup region.
        Predicate<Backup> copied = in(Year.BACKUP_REGION, true);
        Predicate<Backup> due = own.and(backup -> backup.set.contains("T0005")).or(copied);
        List<Backup> copies = present.stream().filter(copied).toList();
        checkCoverage(Rule.COVERAGE_OF_COPIES, stack, "PruneCopies", due, copies);
        for (Backup good : lastGood) {
            boolean isDue = isWithin(good.at, Duration.ofDays(30));
            expect(Rule.LAST_GOOD_SET, !isDue || present.contains(good), good + " was deleted");
        }
    }

    private void checkCoverage(
            Rule rule, Deployment stack, String job, Predicate<Backup> due, List<Backup> present) {
        for (String etcd : ever.stream().map(Backup::etcd).collect(Collectors.toSet())) {
            // A removed etcd cluster has no periods of its own any more.
            Predicate<Backup> counted = cluster.etcds.contains(etcd) ? due.and(of(etcd)) : due;
            for (Period period : Period.values()) {
                Set<Instant> had = starts(period, ever.stream().filter(due.and(of(etcd))).toList());
                Set<Instant> has = starts(period, present.stream().filter(of(etcd)).toList());
                List<Instant> lost =
                        starts(period, ever.stream().filter(counted).toList()).stream()
                                .sorted(Comparator.reverseOrder())
                                .limit(stack.number(job, period.option))
                                .filter(start -> had.contains(start) && !has.contains(start))
                                .toList();
                expect(rule, lost.isEmpty(), etcd + " has no set of the " + period + " " + lost);
            }
        }
    }

    private static Set<Instant> starts(Period period, List<Backup> backups) {
        return backups.stream().map(period::startOf).collect(Collectors.toSet());
    }

    /**
     * @param isCalm whether nothing is wrong, and nothing has just changed for this job
     */
    void checkAlarm(String job, Deployment.Run run, boolean isCalm) {
        boolean isReset = lostAt.filter(at -> isWithin(at, Duration.ofDays(30))).isPresent();
        if (job.equals("VerifySnapshots")) {
            mustFailIfOld(job, run, in(cluster.region, false), Duration.ofHours(3));
            expect(Rule.JOB_FAILS, !isReset || run.error().isPresent(), "an empty cluster serves");
        }
        if (job.equals("VerifyCopies")) {
            Predicate<Backup> copies = in(Year.BACKUP_REGION, true);
            mustFailIfOld(job, run, copies, Duration.ofHours(36));
        }
        if (isCalm && !(isReset && job.equals("VerifySnapshots"))) {
            expect(Rule.ALARM_CLEARS, run.error().isEmpty(), job + ": " + run.error().orElse(""));
            expect(Rule.ALARM_CLEARS, run.dangers() == 0, job + ": " + run.log());
        }
    }

    /** On the day on which a danger begins, a job that fails must show it. */
    void checkFailure(Event event, List<Deployment.Run> runs) {
        boolean isShown =
                runs.stream()
                        .filter(run -> run.error().isPresent())
                        .anyMatch(run -> event.signs().stream().anyMatch(run.log()::contains));
        expect(Rule.JOB_FAILS, isShown || !event.endangersData(), event + " has failed no job");
    }

    /**
     * The operator sees only the emails of the day on which a danger began, and runs their checks.
     */
    void checkEmails(Event event, List<Inbox.Email> emails) {
        expect(Rule.EMAIL_ARRIVES, !emails.isEmpty(), event + " changed no alarm");
        List<String> commands = emails.stream().flatMap(email -> email.command().stream()).toList();
        String shown =
                commands.stream()
                        .filter(command -> command.startsWith("./jbang verify-"))
                        .distinct()
                        .map(command -> Harness.withFewRetries(cloud).paste(command).out())
                        .collect(Collectors.joining());
        boolean isShown = event.signs().stream().anyMatch(shown::contains);
        // No check has anything to add to "did not run".
        boolean isNamed =
                event == Event.PAUSE
                        && emails.stream().anyMatch(email -> email.alarm().equals("SnapshotAlarm"));
        expect(
                Rule.EMAIL_EXPLAINS,
                commands.isEmpty() || isShown || isNamed,
                event + " is not shown by " + commands);
    }

    private void mustFailIfOld(
            String job, Deployment.Run run, Predicate<Backup> where, Duration limit) {
        for (String etcd : cluster.etcds) {
            Optional<Backup> newest = newest(where.and(of(etcd)));
            boolean isOld = newest.filter(backup -> !isWithin(backup.at, limit)).isPresent();
            expect(Rule.ALARM_FIRES, !isOld || run.error().isPresent(), job + " accepts " + newest);
        }
    }

    /** After a successful pruning, each etcd cluster may have kept its own sets. */
    void checkBound(Deployment stack, String job, String region) {
        int limit = 2 * cluster.etcds.size() * policySize(stack, job);
        long sets = sets(region).size();
        expect(Rule.BOUNDED, sets <= limit, region + " has " + sets + " sets");
    }

    /** Months after the last event, only the policy and volumes keep sets. */
    void checkEnd(Deployment stack, String job, String region) {
        Set<String> origins =
                cloud.volumes(region).stream()
                        .map(World.Volume::snapshotId)
                        .collect(Collectors.toSet());
        List<List<World.Snapshot>> sets = new ArrayList<>(sets(region).values());
        sets.removeIf(set -> set.stream().map(World.Snapshot::id).anyMatch(origins::contains));
        if (!region.equals(cluster.region)) {
            // No spec confirms a removal in the backup region, so one last copy may stay.
            sets.stream().filter(this::hasRemovedEtcd).findFirst().ifPresent(sets::remove);
        }
        String count = region + " ends with " + sets.size() + " sets";
        expect(Rule.BOUNDED, sets.size() <= policySize(stack, job), count);
        boolean haveAgedOut = sets.stream().noneMatch(this::hasRemovedEtcd);
        expect(Rule.BOUNDED, haveAgedOut, region + " still has sets of a removed etcd cluster");
    }

    private boolean hasRemovedEtcd(List<World.Snapshot> set) {
        return set.stream().anyMatch(s -> !cluster.etcds.contains(s.tags().get("etcd-ops/etcd")));
    }

    private static int policySize(Deployment stack, String job) {
        int size = 0;
        for (Period period : Period.values()) {
            size += stack.number(job, period.option);
        }
        return size;
    }

    private void expect(Rule rule, boolean holds, String otherwise) {
        if (!holds) {
            broken.putIfAbsent(rule, cloud.clock().now() + ": " + otherwise);
        }
    }

    private boolean isWithin(Instant time, Duration age) {
        return !time.plus(age).isBefore(cloud.clock().now());
    }

    private Optional<Backup> newest(Predicate<Backup> wanted) {
        return present().stream().filter(wanted).max(Comparator.comparing(Backup::at));
    }

    private static Predicate<Backup> in(String region, boolean areCopies) {
        return backup -> backup.region.equals(region) && backup.isCopy == areCopies;
    }

    private static Predicate<Backup> of(String etcd) {
        return backup -> backup.etcd.equals(etcd);
    }

    private Map<String, List<World.Snapshot>> sets(String region) {
        return cloud.snapshots(region).stream()
                .collect(Collectors.groupingBy(snapshot -> snapshot.tags().get("etcd-ops/set")));
    }

    private List<Backup> present() {
        List<Backup> present = new ArrayList<>();
        for (String region : List.of(Worlds.REGION, Year.BACKUP_REGION)) {
            Map<List<String>, List<World.Snapshot>> parts = new HashMap<>();
            for (World.Snapshot snapshot : cloud.snapshots(region)) {
                Map<String, String> tags = snapshot.tags();
                if (snapshot.state().equals("completed")
                        && !tags.containsKey("etcd-ops/maybe-empty")) {
                    List<String> key = List.of(tags.get("etcd-ops/set"), tags.get("etcd-ops/etcd"));
                    parts.computeIfAbsent(key, any -> new ArrayList<>()).add(snapshot);
                }
            }
            parts.values().forEach(part -> backup(region, part).ifPresent(present::add));
        }
        return present;
    }

    private static Optional<Backup> backup(String region, List<World.Snapshot> part) {
        Map<String, String> tags = part.get(0).tags();
        if (part.size() != tags.get("etcd-ops/members").split(",").length) {
            return Optional.empty();
        }
        Optional<Instant> ofSource =
                Optional.ofNullable(tags.get("etcd-ops/source-start-at")).map(Instant::parse);
        return Optional.of(
                new Backup(
                        region,
                        ofSource.isPresent(),
                        tags.get("etcd-ops/set"),
                        tags.get("etcd-ops/etcd"),
                        ofSource.orElse(part.get(0).startAt())));
    }
}
