package released;

import cluster.DecisionsTest;
import cluster.Facts;
import cluster.Ledger;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;

import practice.World;
import practice.Worlds;

import report.Problem;

import restore.Restore.NewVolume;
import restore.RestoreDecisionsTest;
import restore.Rollback;
import restore.TagFixes;

import support.RestoreChecks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a command line does to an account, without a call. Like the command, it plans again before
 * each change.
 */
final class ReleasedRun {
    private static final String C = Worlds.CLUSTER;

    private record Proposal(
            Plan plan, List<Problem> refusals, Map<String, NewVolume> news, String restore) {}

    private final String line;
    private final World before;
    private World now;
    private Proposal first;
    private int changes;
    private String stopped = "";

    private ReleasedRun(World before, String line) {
        this.before = before;
        this.now = before;
        this.line = line;
    }

    /**
     * @param line the command and its options, without the cluster
     */
    static ReleasedRun of(World before, String line) {
        ReleasedRun run = new ReleasedRun(before, line);
        run.run();
        return run;
    }

    List<Problem> refusals() {
        return first.refusals;
    }

    /** The name of the restore that was made, continued or rolled back. */
    String restore() {
        return first.restore;
    }

    World now() {
        return now;
    }

    /** How many changes were made. */
    int changes() {
        return changes;
    }

    /** Why the command would stop between two of its own changes; empty when it would not. */
    String stopped() {
        return stopped;
    }

    private void run() {
        Facts facts = DecisionsTest.facts(now);
        first = proposal(facts);
        if (!first.refusals.isEmpty() || first.plan.open(facts).isEmpty()) {
            return;
        }
        List<PlannedChange> left = new ArrayList<>(first.plan.changes());
        while (!left.isEmpty()) {
            PlannedChange change = left.remove(0);
            World changed = made(change);
            if (changed.equals(now)) {
                continue;
            }
            String id = change.resource().isEmpty() ? newId(change) : change.resource();
            left.replaceAll(c -> c.target().equals(change.target()) ? c.on(id) : c);
            changes++;
            now = changed;
            RestoreChecks.noMemberGotADuplicate(
                    before, now.volumes(), "change " + changes + " of " + line + ": ");
            stopped = against(left);
            if (!stopped.isEmpty()) {
                return;
            }
        }
    }

    private Proposal proposal(Facts facts) {
        RestoreDecisionsTest.Asked asked = RestoreDecisionsTest.Asked.of(line.split(" "));
        if (line.startsWith("fix-tags")) {
            TagFixes fixes =
                    TagFixes.of(facts, C, Optional.empty(), asked.etcds(), Optional.empty());
            return new Proposal(fixes.plan(), fixes.refusals(), Map.of(), "");
        }
        if (asked.words().contains("--rollback")) {
            String restore = asked.values().get("--rollback");
            Rollback rollback = new Rollback(Ledger.of(facts, C), restore, asked.etcds());
            return new Proposal(rollback.plan(), rollback.refusals(), Map.of(), restore);
        }
        RestoreDecisionsTest.Decision decision =
                RestoreDecisionsTest.decision(
                        facts, List.copyOf(facts.snapshots().values()), C, asked);
        return decision.restore()
                .map(r -> new Proposal(r.plan(), decision.refusals(), r.newVolumes(), r.id()))
                .orElseGet(
                        () -> new Proposal(new Plan(List.of()), decision.refusals(), Map.of(), ""));
    }

    /** The command goes on only if it would lead to the same end when it began now. */
    private String against(List<PlannedChange> left) {
        Facts facts = DecisionsTest.facts(now);
        Proposal again = proposal(facts);
        if (!again.refusals.isEmpty()) {
            return again.refusals.get(0).toString();
        }
        Map<String, Map<String, String>> wanted = new Plan(left).end(facts);
        Map<String, Map<String, String>> planned = again.plan.end(facts);
        return wanted.equals(planned)
                ? ""
                : "begun now, it would lead to " + planned + " and not to " + wanted;
    }

    private World made(PlannedChange change) {
        if (change.action() != Action.CREATE_VOLUME) {
            return now.withVolume(change.resource(), v -> v.tags(change.appliedTo(v.tags())));
        }
        if (!change.resource().isEmpty()) {
            return now;
        }
        NewVolume made = first.news.get(change.target());
        return now.plus(
                World.Volume.gp3(
                                newId(change),
                                made.spec().zone(),
                                made.spec().settings().sizeGib(),
                                later())
                        .encryptedWith(made.spec().kmsKey())
                        .fromSnapshot(made.spec().snapshot())
                        .tags(made.tags()));
    }

    private String newId(PlannedChange change) {
        return Worlds.id("vol", "today/" + first.restore + change.target());
    }

    /** A while after everything that happened. */
    private Instant later() {
        return Stream.concat(
                        now.volumes().stream().map(World.Volume::createdAt),
                        now.snapshots().stream().map(World.Snapshot::startAt))
                .max(Comparator.naturalOrder())
                .orElseThrow()
                .plus(Duration.ofHours(1));
    }
}
