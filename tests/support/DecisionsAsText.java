package support;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

import account.Deleted;
import cluster.Facts;
import account.Snapshot;
import restore.TagFixes;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.QuorumJudgement;
import cluster.Verdict;
import cluster.PlannedChange;
import practice.Worlds;
import report.Problem;
import report.Report;
import restore.Restore;
import restore.SpecComparison;
import tags.VolumeName;
import sets.DeletedData;
import inventory.Freshness;
import sets.SetFindings;
import scripts.metrics.SetMetrics;
import sets.SetProof;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;
import sets.Vacancies;
import cluster.Clusters;
import tags.Generation;
import tags.Reader;
import account.SnapshotRecord;
import account.VolumeSpec;
import restore.RestoreDecisionsTest;

/** All that the decisions say about an account, in lines that people can read and compare. */
public final class DecisionsAsText {
    private static final List<Deleted> BIN = List.of(
            new Deleted(Worlds.volumeId(Worlds.CLUSTER, "main", "c"), Worlds.REGION + "c", "", "", 0, Instant.EPOCH, Instant.MAX, Instant.EPOCH),
            new Deleted("vol-0123456789abcdef0", Worlds.REGION + "b", "", "", 0, Instant.EPOCH, Instant.MAX, Instant.EPOCH),
            new Deleted("snap-0123456789abcdef0", "", SnapshotTags.description(Worlds.CLUSTER, "s0"), "", 0, Instant.EPOCH, Instant.MAX, Instant.EPOCH));

    private final List<String> lines = new ArrayList<>();

    private DecisionsAsText() {
    }

    /** Without their tags and a century later, so that the plan leaves out no volume. */
    private static List<Snapshot> asOneNewSet(List<Snapshot> snapshots) {
        return snapshots.stream().map(s -> new Snapshot(s.id(), s.volume(), s.state(), s.progress(),
                s.startAt().plus(Duration.ofDays(36_500)), s.sizeGib(), s.encrypted(), s.kmsKey(), s.tier(), s.account(), Map.of())).toList();
    }

    public static List<String> ofAccount(Facts facts, Optional<Generation> asked) {
        DecisionsAsText text = new DecisionsAsText();
        List<EtcdCluster> judged = QuorumJudgement.judge(facts, Worlds.CLUSTER, asked, Set.of());
        judged.forEach(e -> text.judged(e, facts));
        text.problems(AllFindings.of(judged, Set.of(), facts));
        List<Snapshot> snapshots = List.copyOf(facts.snapshots().values());
        text.snapshots(SnapshotPlan.of(new Clusters(facts), judged, asOneNewSet(snapshots)));
        Vacancies vacancies = new Vacancies(judged, facts, Set.of(), Map.of(), Instant.MAX);
        DeletedData.of(Worlds.CLUSTER, vacancies, snapshots, BIN).stream().filter(d -> !d.isVolume() || vacancies.has(d.owner())).forEach(d -> text.add("  in the Recycle Bin until " + d.until()
                + ": " + (d.isVolume() ? "volume " : "snapshot ") + d.id() + " of "
                + d.etcd() + "/" + d.member() + ", as a snapshot recorded"));
        if (QuorumJudgement.clusters(facts).contains(Worlds.CLUSTER)) {
            TagFixes fixes = TagFixes.of(facts, Worlds.CLUSTER, asked, Set.of(), Optional.empty());
            text.changes(fixes.plan().changes());
            fixes.fixes().forEach(f -> text.add("  fix of " + f.volume().id() + ": " + f.evidence()
                    + (fixes.sound().contains(f) ? "" : " (refused)")));
            text.problems(fixes.refusals());
            text.add("  then " + String.join(", ",
                    fixes.after().stream().map(e -> e.etcd() + " " + e.verdict().word()).toList()));
            if (!fixes.fixes().isEmpty() || !fixes.refusals().isEmpty()) {
                text.add("  main alone: " + inShort(TagFixes.of(facts, Worlds.CLUSTER, asked, Set.of("main"), Optional.empty())));
                text.add("  events alone: "
                        + inShort(TagFixes.of(facts, Worlds.CLUSTER, asked, Set.of("events"), Optional.empty())));
            }
            for (String member : List.of("main/c", "events/b")) {
                String[] of = member.split("/");
                facts.volume(Worlds.volumeId(Worlds.CLUSTER, "main", "c")).ifPresent(v -> text.add("  <main/c> as " + member
                        + ": " + inShort(TagFixes.of(facts, Worlds.CLUSTER, asked, Set.of(), Optional.of(
                                new TagFixes.ByHand(v.id(), of[0], of[1]))))));
            }
        }
        return text.named();
    }

    /**
     * Which set counts for each etcd cluster.
     *
     * @param unusable KMS keys that cannot be used
     */
    public static List<String> ofSets(Facts facts, Set<String> unusable, Function<SnapshotSet, SetProof> proofs, Duration maxAge,
                               Instant now) {
        DecisionsAsText text = new DecisionsAsText();
        List<Freshness> all = new ArrayList<>();
        List<Snapshot> snapshots = facts.snapshots().values().stream().map(SnapshotRecord::only).toList();
        SnapshotSets.byCluster(snapshots).forEach((cluster, sets) -> {
            List<EtcdCluster> judged = QuorumJudgement.judge(facts, cluster, Optional.empty(), Set.of());
            judged.forEach(e -> all.add(Freshness.of(cluster, e.etcd(), e.membersExpected(),
                    sets.stream().filter(s -> s.etcd().equals(e.etcd())).toList(), unusable, proofs, maxAge, now)));
        });
        for (Freshness f : all) {
            f.all().forEach(s -> text.add("  " + s.set() + " of " + s.etcd() + " is " + s.verdict().word() + ", skew "
                    + s.skew().toMillis() + " ms" + (s.isMarked() ? ", marked" : "")
                    + (f.proof().isOpen(s) ? ", not all is read" : "")));
            text.problems(List.of(f.problem()));
            text.problems(SetFindings.of(f.all(), true, Optional.of(Duration.ofMinutes(1))));
        }
        List<String> metrics = SetMetrics.of("r\"1", all, List.of(), new SetMetrics.Run(Optional.empty(), now, new Report("verify-snapshots", () -> now), Set.of())).lines().toList();
        text.add("  " + metrics.size() + " lines of metrics");
        if (all.stream().anyMatch(f -> f.proof().isRead())) {
            metrics.forEach(text::add);
        }
        return text.named().stream().map(line -> line.replaceAll("\\d{10}$|\\d{5,}(?= ms)", "MANY")).toList();
    }

    public static List<String> ofRestore(Restore restore, Instant now) {
        DecisionsAsText text = new DecisionsAsText();
        text.add("restore " + restore.id() + ", plan " + restore.plan().id() + ", of " + restore.etcds()
                + ", versions " + restore.versions() + ", keys "
                + restore.keys() + ", " + restore.wordsToName() + ", loads in " + restore.loadSeconds(128) + " s"
                + (restore.leavesRest() ? ", leaves a rest" : ""));
        text.changes(restore.plan().changes());
        restore.newVolumes().forEach((target, v) -> text.add("  " + target + " has " + new TreeMap<>(v.tags())));
        text.problems(restore.startOrder());
        text.problems(restore.givenUp(now));
        text.problems(restore.maybeEmpty());
        for (PlannedChange change : restore.plan().changes()) {
            if (change.action() == PlannedChange.Action.CREATE_VOLUME && !change.resource().isEmpty()) {
                VolumeName name = new VolumeName(change.member(), change.etcd(), Worlds.CLUSTER);
                VolumeSpec volume = restore.newVolume(change.etcd(), change.member()).spec();
                SpecComparison comparison = new SpecComparison(name, change.resource(), volume, Optional.empty(), false);
                text.problems(List.of(comparison.terraformImport("new")));
            }
        }
        text.problems(restore.refusals(Map.of()));
        restore.keys().forEach(key -> text.add("  with a disabled key: "
                + RestoreDecisionsTest.inShort(List.of(), toAct(restore, Map.of(key, "disabled"), true))));
        text.add("  when it acts: " + RestoreDecisionsTest.inShort(List.of(), toAct(restore, Map.of(), false)));
        return text.named();
    }

    private static List<Problem> toAct(Restore restore, Map<String, String> unusableKeys, boolean isPlanNamed) {
        List<Problem> refusals = new ArrayList<>(restore.refusals(unusableKeys));
        if (refusals.isEmpty() || !restore.wordsToName().isEmpty()) {
            refusals.addAll(restore.refusalsToAct(isPlanNamed));
        }
        return refusals;
    }

    private static String inShort(TagFixes fixes) {
        return RestoreDecisionsTest.inShort(fixes.plan().changes(), fixes.refusals());
    }

    private void add(String line) {
        lines.add(line);
    }

    private void judged(EtcdCluster e, Facts facts) {
        if (e.verdict() == Verdict.HEALTHY && e.claims().stream().allMatch(c -> c.reasons().isEmpty()) && e.agreed()) {
            add(e.etcd() + " healthy with " + e.membersExpected() + ", " + e.generation().word());
            return;
        }
        add(e.etcd() + " " + e.verdict().word() + ", " + e.counted() + " of " + e.membersExpected()
                + " count, " + e.generation().word()
                + (e.agreed() ? "" : ", not agreed") + (e.lacksData() ? ", lacks data" : "") + ", made anew: " + e.anew()
                + ", first " + e.startFirst(facts) + ", " + QuorumJudgement.cannotProve(List.of(e)).size() + " left to prove");
        e.members().stream().filter(m -> !m.counted() || !m.reasons().isEmpty()).forEach(m -> {
            add("  " + m.name() + (m.counted() ? " counts" : " does not count") + ", zone " + m.zone() + ": " + m.reasons()
                    + (m.satisfies(Reader.KOPS_UPDATE) ? ", kops update finds it" : ""));
            m.claims().forEach(this::claim);
        });
        e.nearMisses().forEach(c -> {
            add("  beside: " + c.reasons());
            claim(c);
        });
    }

    private void snapshots(SnapshotPlan plan) {
        add("  calls for snapshots: " + String.join(", ", plan.calls().stream().map(c -> c.volumes()
                + (c.instance().isEmpty() ? "" : "+") + (c.excluded().isEmpty() ? "" : " without " + c.excluded())).toList()));
        plan.standing().forEach((source, s) -> add("  " + source.volume().id() + " has " + s.id()));
        problems(SetFindings.impossible(plan));
    }

    private void claim(Claim claim) {
        add("    " + claim.volume().id() + " is found by " + claim.satisfied().stream().map(Reader::word).toList());
    }

    private void problems(List<Problem> problems) {
        problems.forEach(p -> add("  " + p.severity() + " " + p.code()
                + (p.id().equals(p.code()) ? " " : " (" + p.id() + ") ") + p.resource() + ": " + p.summary()
                + (p.hint().isEmpty() ? "" : " -> " + p.hint())));
    }

    private void changes(List<PlannedChange> changes) {
        for (PlannedChange c : changes) {
            String made = c.resource().equals(c.target()) ? "" : " " + c.resource();
            add((c.isMaking() ? "  first " : "  ") + c.action().word() + " " + (c.target() + made).strip()
                    + " of " + c.etcd() + "/" + c.member() + " "
                    + c.reason() + " " + new TreeMap<>(c.before()) + " -> " + new TreeMap<>(c.after()));
        }
    }

    /** With etcd cluster and member in the place of a volume's id, and a short word for the key. */
    private List<String> named() {
        Map<String, String> names = new TreeMap<>(Map.of(Worlds.kmsKey(Worlds.REGION), "<key>"));
        for (String etcd : List.of("main", "events")) {
            for (String member : List.of("a", "b", "c", "a-1", "a-2", "b-1", "b-2", "c-1")) {
                names.put(Worlds.volumeId(Worlds.CLUSTER, etcd, member), "<" + etcd + "/" + member + ">");
            }
        }
        return lines.stream().map(line -> {
            String named = line;
            for (Map.Entry<String, String> name : names.entrySet()) {
                named = named.replace(name.getKey(), name.getValue());
            }
            return named;
        }).toList();
    }
}
