package lives;

import account.Instance;
import account.SnapshotRecord;
import account.VolumeSettings;
import account.VolumeSpec;

import cluster.Clusters;
import cluster.Content;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSpec;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Unread;

import history.Position;

import report.Problem;

import restore.Proposal;
import restore.Proposals;
import restore.Restore;
import restore.Restore.NewVolume;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;
import restore.TagFixes;

import sets.SetProof;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;

import steps.NextStep;
import steps.RestartAfterRetag;
import steps.Section;
import steps.Step;
import steps.StopFirst;

import support.AllFindings;

import tags.Membership;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The commands of this project on an account in memory. They decide with the classes that the
 * scripts use. A command that would show a plan carries it out at once, as the line says that it
 * prints then.
 */
final class Commands {
    static final String VERIFY = "./jbang verify-quorum-volumes --cluster " + Account.CLUSTER;

    /** No run makes so many changes. */
    static final int ALL = Integer.MAX_VALUE;

    private static final String C = Account.CLUSTER;

    private final Account account;
    private final Map<String, String> options = new HashMap<>();
    private final Set<String> etcds = new TreeSet<>();
    private final List<Problem> problems = new ArrayList<>();
    private int left;

    /** Whether the command only shows its plan, as under check_plan. */
    private boolean isCheck;

    private boolean isSecondStage;

    /** What the command proposes if it plans again midway, as StepGuard does. */
    private Supplier<Proposal> replan;

    /**
     * @param changes after how many changes the command is killed
     */
    private Commands(Account account, List<String> words, int changes) {
        this.account = account;
        this.left = changes;
        for (int n = 0; n < words.size(); n++) {
            boolean hasValue = n + 1 < words.size() && !words.get(n + 1).startsWith("--");
            options.put(words.get(n), hasValue ? words.get(n + 1) : "");
            if (words.get(n).equals("--etcd")) {
                etcds.add(words.get(n + 1));
            }
        }
    }

    static Answer run(Account account, String line, int changes) {
        return run(account, line, changes, false);
    }

    /**
     * As check_plan. Its refusal is empty if the command has a plan, now or once etcd is stopped.
     */
    static Answer check(Account account, String line) {
        return run(account, line, 0, true);
    }

    private static Answer run(Account account, String line, int changes, boolean isCheck) {
        List<String> words = List.of(line.replace("'", "").split(" "));
        Commands command = new Commands(account, words.subList(2, words.size()), changes);
        command.isCheck = isCheck;
        return switch (words.get(1)) {
            case "verify-quorum-volumes" -> command.verify();
            case "snapshot-all" -> command.snapshotAll();
            case "fix-tags" -> command.fixTags();
            case "restore-volume" -> command.restoreVolume();
            default -> throw new IllegalArgumentException(line);
        };
    }

    // ---- what EC2 says

    /** The commands read the snapshots before the state store. */
    private Facts facts() {
        Facts facts = withContents(ofEc2());
        if (!account.hasStateStore) {
            return facts;
        }
        List<MemberSpec> members =
                account.members().stream()
                        .map(name ->
                                new MemberSpec(name, Kops.groupOf(name), VolumeSettings.UNKNOWN))
                        .toList();
        return facts.withSpecified(Map.of("main", members, "events", members));
    }

    private Facts ofEc2() {
        List<account.Volume> volumes = new ArrayList<>();
        for (Volume v : account.volumes.values()) {
            List<account.Volume.Attachment> attached =
                    v.node.isEmpty()
                            ? List.of()
                            : List.of(
                                    new account.Volume.Attachment(
                                            v.node, v.device, "attached", v.attachedAt));
            volumes.add(
                    new account.Volume(
                            v.id,
                            v.state,
                            v.zone,
                            v.createdAt,
                            20,
                            "gp3",
                            3000,
                            125,
                            false,
                            "",
                            v.snapshot,
                            attached,
                            v.tags));
        }
        Map<String, Instance> instances = new HashMap<>();
        for (Node n : account.nodes.values()) {
            Map<String, String> tags = Kops.ofNode(n.group);
            instances.put(
                    n.id,
                    new Instance(n.id, n.state, n.zone, "/dev/xvda", "1", tags, n.launchedAt));
        }
        for (Volume v : account.volumes.values()) {
            if (v.node.equals(Account.OTHER_MACHINE)) {
                instances.put(
                        v.node,
                        new Instance(
                                v.node,
                                "running",
                                v.zone,
                                "/dev/xvda",
                                "1",
                                Map.of(),
                                v.attachedAt));
            }
        }
        Map<String, account.Snapshot> snapshots = new HashMap<>();
        for (Snapshot s : account.traceable()) {
            snapshots.put(
                    s.id(),
                    new account.Snapshot(
                            s.id(),
                            s.volume(),
                            "completed",
                            100,
                            SnapshotRecord.startAt(s.tags(), s.at()),
                            20,
                            false,
                            "",
                            "standard",
                            "1",
                            s.tags()));
        }
        return new Facts(volumes, instances, snapshots).withReadAt(account.now);
    }

    private Facts withContents(Facts facts) {
        if (!options.containsKey("--inspect")) {
            return facts;
        }
        return account.isReadDenied
                ? facts.withUnread(denied(facts))
                : facts.withContents(contents(facts));
    }

    private Map<String, Unread> denied(Facts facts) {
        Map<String, Unread> denied = new HashMap<>();
        for (account.Volume volume : facts.volumes()) {
            if (newestOf(volume) != null) {
                denied.put(volume.id(), Unread.DENIED);
            }
        }
        return denied;
    }

    private List<SnapshotSet> sets(Facts facts) {
        return SnapshotSets.withOtherTools(C, facts, Optional.ofNullable(options.get("--set")));
    }

    // ---- what --inspect reads, as image.Judged says it

    private Map<String, Content> contents(Facts facts) {
        Map<String, Content> contents = new HashMap<>();
        List<EtcdCluster> judged = QuorumJudgement.judge(facts, C, Optional.empty(), etcds);
        for (EtcdCluster etcd : judged) {
            Map<account.Volume, Snapshot> read = new LinkedHashMap<>();
            Map<account.Volume, String> members = etcd.tagged();
            for (account.Volume volume : members.keySet()) {
                Snapshot newest = newestOf(volume);
                if (newest != null) {
                    read.put(volume, newest);
                }
            }
            String most = mostCommon(read.values());
            Map<String, Integer> newest = newestMembers(read.values(), most);
            read.forEach((volume, snapshot) -> {
                Data data = snapshot.data();
                Membership tagged = new Membership(etcd.etcd(), members.get(volume));
                Content.Kind kind = kindOf(data, tagged, most, newest);
                account.Snapshot seen = facts.snapshots().get(snapshot.id());
                content(kind, data)
                        .of(volume, seen, facts, account.now)
                        .ifPresent(told -> contents.put(volume.id(), told));
            });
        }
        for (EtcdCluster etcd : judged) {
            for (account.Volume volume : etcd.strays()) {
                Snapshot newest = newestOf(volume);
                if (newest == null || !newest.volume().equals(volume.id())) {
                    continue;
                }
                Content.Kind kind = newest.data() == null ? Content.Kind.BLANK : Content.Kind.SOUND;
                content(kind, newest.data())
                        .of(volume, facts.snapshots().get(newest.id()), facts, account.now)
                        .ifPresent(told -> contents.put(volume.id(), told));
            }
        }
        return contents;
    }

    private static Content.Kind kindOf(
            Data data, Membership tagged, String token, Map<String, Integer> newest) {
        if (data == null) {
            return Content.Kind.BLANK;
        }
        if (!data.etcd().equals(tagged.etcd())) {
            return Content.Kind.MISTAGGED;
        }
        if (!data.token().equals(token)
                || newest.getOrDefault(data.name(), data.id()) != data.id()) {
            return Content.Kind.UNFIT;
        }
        return data.name().equals(tagged.member()) ? Content.Kind.SOUND : Content.Kind.MISTAGGED;
    }

    private static Content content(Content.Kind kind, Data data) {
        if (data == null) {
            return new Content(kind, "");
        }
        Membership member = new Membership(data.etcd(), data.name());
        List<String> members = List.copyOf(new TreeMap<>(data.members()).keySet());
        List<String> ids = data.members().values().stream().map(String::valueOf).toList();
        return new Content(
                kind,
                data.token(),
                Optional.of(member),
                members,
                Position.ofWal(data.term(), data.log().size()),
                String.valueOf(data.id()),
                ids,
                Duration.ZERO);
    }

    private Snapshot newestOf(account.Volume volume) {
        Snapshot newest = null;
        for (Snapshot snapshot : account.snapshots.values()) {
            boolean isOf = snapshot.volume().equals(volume.id());
            if (isOf && (newest == null || snapshot.at().isAfter(newest.at()))) {
                newest = snapshot;
            }
        }
        return newest == null ? account.snapshots.get(volume.snapshot()) : newest;
    }

    /** Who the members are, by the newest log. One that was made anew has another id. */
    private static Map<String, Integer> newestMembers(Iterable<Snapshot> snapshots, String token) {
        List<Data> logs = new ArrayList<>();
        for (Snapshot snapshot : snapshots) {
            if (snapshot.data() != null && snapshot.data().token().equals(token)) {
                logs.add(snapshot.data());
            }
        }
        return logs.stream().min(Data.NEWEST_FIRST).map(Data::members).orElse(Map.of());
    }

    private static String mostCommon(Iterable<Snapshot> snapshots) {
        Map<String, Integer> tokens = new LinkedHashMap<>();
        for (Snapshot snapshot : snapshots) {
            if (snapshot.data() != null) {
                tokens.merge(snapshot.data().token(), 1, Integer::sum);
            }
        }
        return tokens.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }

    private SetProof proof(SnapshotSet set) {
        if (!options.containsKey("--inspect") || account.isReadDenied) {
            return SetProof.UNREAD;
        }
        Map<String, Problem> against = new HashMap<>();
        List<Snapshot> able = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        Set<String> tokens = new HashSet<>();
        boolean isMixed = false;
        for (SnapshotSet.Part part : set.parts()) {
            Snapshot snapshot = account.snapshots.get(part.snapshot().id());
            if (snapshot.data() == null) {
                against.put(snapshot.id(), error(ProblemCode.NO_FILE_SYSTEM, snapshot.id()));
                continue;
            }
            Snapshot newest = newestCopy(set, snapshot);
            if (newest != snapshot) {
                against.put(snapshot.id(), error(Reason.Code.DUPLICATE_MEMBER, snapshot.id()));
                continue;
            }
            able.add(snapshot);
            tokens.add(snapshot.data().token());
            isMixed |= !ids.add(snapshot.data().id()) || !snapshot.data().etcd().equals(set.etcd());
            isMixed |= !part.member().equals(snapshot.data().name()) || tokens.size() > 1;
        }
        if (isMixed) {
            able.forEach(s -> against.put(s.id(), error(ProblemCode.MEMBERS_MIXED, s.id())));
            able.clear();
        }
        able.sort(Comparator.comparing(Snapshot::data, Data.NEWEST_FIRST));
        List<String> newestFirst = able.stream().map(Snapshot::id).toList();
        Map<String, Content> contents = new HashMap<>();
        able.forEach(s -> contents.put(s.id(), content(Content.Kind.SOUND, s.data())));
        String token = able.isEmpty() ? "" : able.get(0).data().token();
        return new SetProof(true, newestFirst, against, token, contents).of(set);
    }

    /** Of the copies of one member's volume, that with the newest log. */
    private Snapshot newestCopy(SnapshotSet set, Snapshot snapshot) {
        Comparator<Snapshot> newestFirst =
                Comparator.comparing(Snapshot::data, Data.NEWEST_FIRST).thenComparing(Snapshot::id);
        Snapshot newest = snapshot;
        for (SnapshotSet.Part part : set.parts()) {
            Snapshot other = account.snapshots.get(part.snapshot().id());
            boolean isCopy =
                    other.data() != null
                            && other.data().name().equals(snapshot.data().name())
                            && other.data().token().equals(snapshot.data().token());
            if (isCopy && newestFirst.compare(other, newest) < 0) {
                newest = other;
            }
        }
        return newest;
    }

    private static Problem error(ReportCode code, String resource) {
        return Problem.error(code, resource, "");
    }

    // ---- the commands

    private Answer verify() {
        if (options.containsKey("--wait")) {
            account.pass(Duration.parse("PT" + options.get("--wait")));
        }
        Facts facts = facts();
        List<EtcdCluster> judged = QuorumJudgement.judge(facts, C, Optional.empty(), etcds);
        problems.addAll(AllFindings.of(judged, etcds, facts));
        Map<String, String> verdicts = new TreeMap<>();
        for (EtcdCluster etcd : judged) {
            // The report then says that etcd may serve, and that only the data tells.
            boolean isUntold = etcd.anew() == EtcdCluster.Anew.UNTOLD;
            verdicts.put(etcd.etcd(), isUntold ? "made anew" : etcd.verdict().word());
        }
        return new Answer(verdicts, next(facts, List.of()), said(), "");
    }

    private Answer snapshotAll() {
        Facts facts = ofEc2();
        List<EtcdCluster> judged = QuorumJudgement.judge(facts, C, Optional.empty(), Set.of());
        if (judged.stream().anyMatch(EtcdCluster::hasUnexplainedVolume)) {
            judged = QuorumJudgement.judge(facts(), C, Optional.empty(), Set.of());
        }
        String set = options.getOrDefault("--set", "run-" + account.newId("set"));
        SnapshotPlan plan = SnapshotPlan.of(new Clusters(facts), judged, List.of());
        for (SnapshotPlan.SnapshotCall call : plan.calls()) {
            if (left-- <= 0) {
                return killed();
            }
            for (SnapshotPlan.Source source : call.sources()) {
                Volume volume = account.volumes.get(source.volume().id());
                account.take(volume, SnapshotTags.of(set, C, source).wanted());
            }
            account.goOn();
        }
        return done();
    }

    private Answer fixTags() {
        Facts facts = facts();
        List<SnapshotSet> sets = sets(facts);
        String volume = options.get("--volume");
        if (options.containsKey("--retire")) {
            return carryOut(facts, now -> new Proposals(now, C, sets).ofSpare(volume));
        }
        Optional<TagFixes.ByHand> byHand =
                Optional.ofNullable(options.get("--member"))
                        .map(member -> new TagFixes.ByHand(volume, options.get("--etcd"), member));
        TagFixes fixes = new Proposals(facts, C, sets).fixes(etcds, byHand);
        if (fixes.proposal().refusals().isEmpty()) {
            problems.addAll(fixes.revealedWarnings());
        }
        return carryOut(fixes.proposal(), now -> fixes.at(now).proposal());
    }

    private Answer restoreVolume() {
        Facts facts = facts();
        List<SnapshotSet> sets = sets(facts);
        Proposals.Options given =
                new Proposals.Options(
                        Optional.empty(), VolumeSpec.Wish.NONE, overrides(), this::proof);
        Function<Facts, Proposals> proposals = now -> new Proposals(now, C, sets, given);
        String etcd = options.get("--etcd");
        String member = options.get("--member");
        if (options.containsKey("--rollback")) {
            String restore = options.get("--rollback");
            return carryOut(
                    proposals.apply(facts).ofRollback(restore, etcds),
                    now -> proposals.apply(now).ofBegunRollback(restore, etcds));
        }
        if (options.containsKey("--empty")) {
            return carryOut(facts, now -> proposals.apply(now).ofNothing(etcds, member));
        }
        if (options.containsKey("--snapshot")) {
            account.Snapshot one = facts.snapshots().get(options.get("--snapshot"));
            return carryOut(facts, now -> proposals.apply(now).ofSnapshot(one, etcd, member));
        }
        String stageWord = options.getOrDefault("--stage", "quorum");
        Stage stage = Stage.valueOf(stageWord.toUpperCase(Locale.ROOT));
        Proposals first = proposals.apply(facts);
        Proposal proposal =
                options.containsKey("--set")
                        ? first.ofSet(options.get("--set"), etcds, stage)
                        : first.ofNewest(etcds, stage);
        Optional<String> proposed = proposal.restore().map(it -> OwnTags.sourceOf(it.id()));
        String set = options.getOrDefault("--set", proposed.orElse(""));
        account.plannedSet = set;
        problems.addAll(first.givenUp(set));
        Set<String> named = new TreeSet<>();
        List<String> words = proposal.words();
        for (int n = 1; n < words.size(); n++) {
            if (words.get(n - 1).equals("--etcd")) {
                named.add(words.get(n));
            }
        }
        isSecondStage = stage == Stage.REST;
        return carryOut(proposal, now -> proposals.apply(now).ofSet(set, named, stage));
    }

    private Set<GuardOverride> overrides() {
        Set<GuardOverride> overrides = EnumSet.noneOf(GuardOverride.class);
        for (GuardOverride override : GuardOverride.values()) {
            if (options.containsKey(override.option())) {
                overrides.add(override);
                problems.add(error(ProblemCode.OVERRIDDEN, ""));
            }
        }
        return overrides;
    }

    // ---- the end of a command

    private Answer carryOut(Facts facts, Function<Facts, Proposal> planner) {
        return carryOut(planner.apply(facts), planner);
    }

    /**
     * @param planner what the same command proposes at a later look
     */
    private Answer carryOut(Proposal proposal, Function<Facts, Proposal> planner) {
        if (isCheck) {
            return checked(proposal, planner);
        }
        Facts first = proposal.facts();
        replan =
                () ->
                        planner.apply(
                                ofEc2().withContents(first.contents())
                                        .withUnread(first.unread())
                                        .withSpecified(first.specified()));
        if (!proposal.refusals().isEmpty()) {
            return refused(proposal);
        }
        // The operator sees these with the plan.
        problems.addAll(
                AllFindings.of(
                        QuorumJudgement.judge(first, C, Optional.empty(), etcds), etcds, first));
        Map<String, NewVolume> news = Map.of();
        if (proposal.restore().isPresent()) {
            Restore restore = proposal.restore().get();
            news = restore.newVolumes();
            problems.addAll(restore.givenUp(account.now));
            problems.addAll(restore.maybeEmpty());
            problems.addAll(restore.startOrder());
        }
        return make(proposal.plan().open(proposal.facts()), news);
    }

    /**
     * The next lines are the zones of the new volumes, by etcd cluster, as read_plan reads them.
     */
    private Answer checked(Proposal proposal, Function<Facts, Proposal> planner) {
        Optional<StopFirst> stop = StopFirst.of(proposal, planner).filter(StopFirst::helps);
        if (!proposal.wouldChange() && stop.isEmpty()) {
            problems.addAll(proposal.refusals());
            String code =
                    proposal.refusals().stream().map(Problem::code).findFirst().orElse("no plan");
            return new Answer(Map.of(), List.of(), said(), code);
        }
        List<String> zones = new ArrayList<>();
        proposal.restore().stream()
                .flatMap(restore -> restore.newVolumes().entrySet().stream())
                .forEach(each -> zones.add(each.getKey() + " " + each.getValue().spec().zone()));
        return new Answer(Map.of(), zones, said(), "");
    }

    private Answer make(List<PlannedChange> changes, Map<String, NewVolume> news) {
        int made = 0;
        Set<String> twice = account.claimedTwice();
        int looksAt = account.pick(changes.size());
        List<PlannedChange> rest = new ArrayList<>(changes);
        while (!rest.isEmpty()) {
            PlannedChange change = rest.remove(0);
            if (left-- <= 0) {
                return killed();
            }
            if (looksAt-- == 0) {
                account.pass(Duration.ofSeconds(1)); // Nodes look for volumes each minute.
            }
            if (change.action() == PlannedChange.Action.CREATE_VOLUME) {
                NewVolume wanted = news.get(change.target());
                Volume volume =
                        account.make(wanted.spec().zone(), wanted.spec().snapshot(), wanted.tags());
                rest.replaceAll(it -> it.target().equals(change.target()) ? it.on(volume.id) : it);
                made++;
                if (account.isRechecked || isSecondStage && made == news.size()) {
                    mustNotRefuseItself(rest);
                }
                continue;
            }
            Volume volume = account.volumes.get(change.resource());
            Map<String, String> tags = change.appliedTo(volume.tags);
            volume.tags.clear();
            volume.tags.putAll(tags);
            Set<String> now = account.claimedTwice();
            now.removeAll(twice);
            if (!now.isEmpty()) {
                throw new Wrong("a command makes two volumes match one member");
            }
            if (account.isRechecked) {
                mustNotRefuseItself(rest);
            }
        }
        List<String> way = next(facts(), changes);
        return way.isEmpty() ? done() : new Answer(Map.of(), way, said(), "");
    }

    /**
     * @param rest the changes that the command has yet to make
     */
    private void mustNotRefuseItself(List<PlannedChange> rest) {
        Proposal again = replan.get();
        if (!again.refusals().isEmpty()) {
            throw new Wrong("refused: after its first changes, " + again.refusals().get(0).code());
        }
        Facts now = again.facts();
        if (account.isRechecked && !new Plan(rest).end(now).equals(again.plan().end(now))) {
            throw new Wrong("refused: after its first changes, the plan is another one");
        }
    }

    /** What is printed as the next line, also after a command that was a step or was refused. */
    private List<String> next(Facts facts, List<PlannedChange> done) {
        QuorumJudgement judgement = new QuorumJudgement(new Clusters(facts), C, Optional.empty());
        List<Step> steps = RestartAfterRetag.steps(done, judgement.ledger(), account.now);
        if (steps.isEmpty()) {
            Proposals.Options given =
                    new Proposals.Options(
                            Optional.empty(), VolumeSpec.Wish.NONE, Set.of(), this::proof);
            NextStep next = new NextStep(judgement, etcds, given, options.containsKey("--inspect"));
            steps = next.find().stream().toList();
        }
        return steps.stream().map(Commands::line).toList();
    }

    private static String line(Step step) {
        return switch (step) {
            case Step.Command command -> "./jbang " + String.join(" ", command.words());
            case Step.OnNodes call -> Shell.line(List.copyOf(call.etcds()), call.words());
            case Step.Read(Section section, String does, _) ->
                    "# Read %s, %s: %s".formatted(section.runbook(), section.heading(), does);
            case Step.Wait _ -> throw new IllegalStateException("no snapshot is pending");
        };
    }

    private Answer done() {
        return new Answer(Map.of(), List.of(VERIFY), said(), "");
    }

    private Answer killed() {
        return new Answer(Map.of(), List.of(VERIFY), said(), "killed");
    }

    private Answer refused(Proposal proposal) {
        problems.addAll(proposal.refusals());

        String code = proposal.refusals().get(0).code();
        return new Answer(Map.of(), next(proposal.facts(), List.of()), said(), code);
    }

    private Set<String> said() {
        Set<String> codes = new TreeSet<>();
        for (Problem problem : problems) {
            codes.add(problem.code());
            codes.add(problem.code() + " " + problem.resource());
        }
        return codes;
    }
}
