///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Restore etcd volumes from a snapshot set. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/guide/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/repair/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restore/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/steps/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES volumes/package-info.java

package scripts;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import cluster.CommandWords;
import cluster.QuorumJudgement;
import cluster.Restores;
import ec2.Ec2Writer;
import change.Lookout;
import guide.FailedVolumes;
import repair.TagChanger;
import restore.InheritedTags;
import scripts.volumes.CreatedVolumes;
import scripts.volumes.VolumeMaker;
import command.ClusterState;
import repair.VolumeCommand;
import command.ReportingCommand.PageOptions;
import command.TextForm;
import image.Inspection;
import cluster.Facts;
import cluster.Snapshot;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import report.Launcher;
import report.Outcome;
import restore.MissingMember;
import restore.RecoveryPoints;
import restore.Restore;
import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;
import restore.Rollback;
import restore.VolumeSpec.Wish;
import sets.RecoveryPoint;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;
import store.BackupStores;
import store.StoreContents;

/** Makes inert volumes first, then retires the old ones, then gives the new ones their live tags. Deletes nothing. */
@Command(name = "restore-volume",
        description = {
            "Restore etcd volumes from a snapshot set. Shows a plan first.",
            "It creates new volumes, retires the old ones, then tags the new ones.",
            "Nothing is changed without --yes."},
        exitCodeList = {
            "0:the plan was shown, all changes were made, or there is nothing to do",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: a safety check failed, the plan differs from --plan, or no snapshot set is restorable; nothing was changed",
            "21:only some changes were made; re-run the command to make the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"},
        footer = {
            "  ./jbang restore-volume --cluster k8s.mycompany.tld",
            "  ./jbang restore-volume --cluster k8s.mycompany.tld --set night-1 --yes"})
public final class RestoreVolume extends VolumeCommand {
    @Option(names = "--set", paramLabel = "ID", converter = TextForm.SetName.class,
            description = "the snapshot set to restore (default: propose the latest restorable one and change nothing)")
    private String set;

    @Option(names = "--snapshot", paramLabel = "SNAP", converter = TextForm.SnapshotId.class,
            description = "restore --member of one --etcd from this snapshot, taken by any tool; use it for a single-member etcd cluster, "
                    + "or to move a surviving member to its node's zone")
    private String snapshot;

    @Option(names = "--empty",
            description = "create an empty volume for --member, which resyncs from a healthy quorum (default: in every etcd cluster that "
                    + "is missing the member)")
    private boolean empty;

    @Option(names = "--member", paramLabel = "NAME", converter = TextForm.MemberName.class,
            description = "the member to restore with --snapshot or --empty")
    private String member;

    @Option(names = "--stage", paramLabel = "quorum|rest|all", defaultValue = "quorum", converter = StageWord.class,
            description = "the members to restore. quorum: those with the newest snapshots; rest: the others, once the quorum has a "
                    + "leader; all: every member at once (default: ${DEFAULT-VALUE})")
    private Stage stage;

    @Option(names = "--init-rate", paramLabel = "MIBPS", converter = Rate.class,
            description = "initialize the volumes at this rate, 100 to 300 MiB/s; costs extra (default: load blocks on first read)")
    private int rate;

    @Option(names = "--zone", paramLabel = "ZONE", converter = Zone.class,
            description = "the availability zone of the node of --member, if it is unknown or ambiguous")
    private Optional<String> zone = Optional.empty();

    @Option(names = "--volume-type", paramLabel = "TYPE", converter = TextForm.VolumeType.class,
            description = "the volume type (default: from the survivors, spec or snapshot)")
    private Optional<String> volumeType = Optional.empty();

    @Option(names = "--iops", paramLabel = "N", converter = TextForm.Amount.class,
            description = "the IOPS (default: from the survivors, spec or snapshot)")
    private Optional<Integer> iops = Optional.empty();

    @Option(names = "--throughput", paramLabel = "MIBPS", converter = TextForm.Amount.class,
            description = "the throughput (default: from the survivors, spec or snapshot)")
    private Optional<Integer> throughput = Optional.empty();

    @Option(names = "--timeout", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "5m",
            description = "how long to wait for a volume to become available (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Mixin
    private BackupStores stores;

    @Mixin
    private FailedVolumes failedVolumes;

    @Mixin
    private Inspection inspection;

    @Mixin
    private PageOptions page;

    @Option(names = "--rollback", paramLabel = "RESTORE", converter = TextForm.RestoreName.class,
            description = "roll back this restore: remove the discovery tags from its new volumes, and restore all tags of the old ones")
    private String rollback;

    // The names of these three are ugly on purpose.

    @Option(
            names = "--accept-skew",
            description = "allow --stage all even if a leader election could lose the latest writes")
    private boolean acceptsSkew;

    @Option(
            names = "--into-live-quorum",
            description = "allow restoring snapshot data alongside running members")
    private boolean entersLiveQuorum;

    @Option(
            names = "--discard-survivors",
            description =
                    "go back to an earlier point in time: also retire the surviving volumes, losing their later writes")
    private boolean discardsSurvivors;

    @Option(names = "--for-rebuild", hidden = true, description = "used by recover: create one member's volume without a quorum")
    private boolean isForRebuild;

    private String cluster;
    private StoreContents stateStore;

    @Override
    protected void checkUsage() {
        cluster = namedCluster();
        if (Stream.of(set != null, snapshot != null, empty, rollback != null).filter(given -> given).count() > 1) {
            throw wrongUsage("--set, --snapshot, --empty and --rollback are mutually exclusive");
        }
        if (isOfOneMember() != (member != null) || snapshot != null && scope().etcds().size() != 1) {
            throw wrongUsage("--member must be used together with --empty, or with --snapshot and exactly one --etcd");
        }
        if (wish().zone().isPresent() && member == null) {
            throw wrongUsage("--zone requires --member");
        }
        if (empty && rate > 0) { // EC2 API reference, CreateVolume, VolumeInitializationRate
            throw wrongUsage("--init-rate cannot be used with --empty, which has no snapshot data to load");
        }
        wish().refusal().ifPresent(why -> {
            throw wrongUsage("EC2 would reject the volume: " + why);
        });
    }

    private Wish wish() {
        return new Wish(zone, volumeType, iops, throughput);
    }

    /** The guards that are off. */
    private Set<GuardOverride> overrides() {
        return Stream.of(GuardOverride.values()).filter(o -> invocation().given().containsKey(o.option()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isOfOneMember() {
        return snapshot != null || empty;
    }

    @Override
    protected boolean isRecoveryStep() {
        return rollback == null; // who goes back does so on purpose
    }

    @Override
    protected Outcome work() {
        Facts seen = session().search().facts();
        inspection.begin(session().connection(), console(), report(), true);
        names().clusters(seen);
        ClusterState state = survey().load(seen, cluster, stores.named(console().env()), inspection::withContents);
        Facts facts = state.facts();
        stateStore = state.store();
        if (snapshot == null) { // A snapshot without tags may be all that is left of a cluster.
            names().mustHaveTrace(facts, cluster);
        }
        survey().checkRecycleBin(facts, cluster);
        return rollback == null ? restore(facts) : rollBack(facts);
    }

    /** Looks at the snapshots, chooses what is restored from what, and shows the plan or carries it out. */
    private Outcome restore(Facts facts) {
        List<SnapshotSet> sets = SnapshotSets.withOtherTools(cluster, facts, Optional.ofNullable(set));
        set = names().set(set, cluster, sets.stream().map(SnapshotSet::set));
        member = names().member(member, facts, cluster);
        Optional<Snapshot> one = snapshot == null ? Optional.empty() : Optional.of(namedSnapshot());

        Proposal first = proposed(facts, sets, one);
        listSet(sets, set); // A refusal lists the named set too.
        if (set != null && first.isRefusedFor(ProblemCode.NOTHING_LOST, ProblemCode.LIVE_QUORUM) && isHealthy(facts)) {
            report().next(commands().withStore(List.of("recover", "--cluster", cluster, "--to", set)));
        }
        if (discardsSurvivors && set == null && !isOfOneMember()) {
            askForSet(first, sets);
        }
        Restore restore = first.restore().orElseThrow(() -> nothingToRestore(first.refusals().get(0), facts, sets));
        String source = Restores.source(restore.id());
        listSet(sets, source);
        checkVolumes(restore, source);
        checkBackupStores(restore);
        report().restore(restore.id());
        report().count("initialization_at_most_s", restore.loadSeconds(rate));
        warn(restore);
        proposals(facts, sets).givenUp(source).forEach(report()::add);
        Facts known = facts.withTroubles(survey().unusableKeys(restore.keys(), facts, cluster));

        Lookout lookout = new Lookout(session().queries(), known, Set.of());
        VolumeMaker maker = new VolumeMaker(lookout, new Ec2Writer(session().connection()), restore, rate, timeout);
        Proposal planned = proposed(known, sets, one);
        List<RecoveryPoint> recovery = RecoveryPoints.of(planned);
        report().recovery().addPoints(recovery);
        Proposal proposal = shownOrMade(planned);
        if (set != null && !proposal.refusals().isEmpty()) {
            inspection.refused();
        }
        return carryOut(proposal, now -> shownOrMade(proposed(now, sets, one)), lookout, maker, ended -> {
            maker.labelsLeftOut().forEach(report()::add);
            tell(restore, recovery, ended, CreatedVolumes.report(report(), maker.lastSeen().orElse(known)));
        });
    }

    /** The latest set was probably taken after the damage. It is proposed only for a lost quorum, with this warning. */
    private void askForSet(Proposal proposal, List<SnapshotSet> sets) {
        List<String> restorable = sets.stream().filter(SnapshotSet::hasCompletedQuorum).map(SnapshotSet::set).distinct().limit(5).toList();
        if (restorable.isEmpty()) {
            return;
        }
        String why = "--discard-survivors needs a snapshot set by name, because the latest one may have the unwanted data";
        String hint = "choose one from before the damage with --set. Latest first: " + String.join(", ", restorable);
        if (proposal.isRefusedFor(ProblemCode.NOTHING_LOST, ProblemCode.SNAPSHOT_NOT_COMPLETED)) {
            throw refuse(List.of(Problem.error(ProblemCode.SET_NOT_NAMED, cluster, why, hint)),
                    commands().withStore(List.of("list-snapshots", "--cluster", cluster))).leavingDecision();
        }
        if (restorable.size() > 1 || !proposal.refusals().isEmpty()) {
            report().add(Problem.warning(ProblemCode.SET_NOT_NAMED, cluster, why, hint));
        }
    }

    private boolean isHealthy(Facts facts) {
        return QuorumJudgement.judge(facts, cluster, scope().generation(), Set.of()).stream().allMatch(etcd -> etcd.isAtHome(facts));
    }

    /** Refuses if etcd-manager would discard the restored data. */
    private void checkBackupStores(Restore restore) {
        Set<String> etcds = restore.versions().keySet();
        if (!stateStore.covers(etcds)) { // An old snapshot set may contain an etcd cluster that no longer exists.
            stateStore = stores.look(session().connection(), console().env(), cluster, etcds);
        }
        List<Problem> problems = stateStore.checkRestore(restore.versions());
        List<Problem> refusals = problems.stream().filter(problem -> problem.severity() == Problem.Severity.ERROR).toList();
        problems.stream().filter(problem -> !refusals.contains(problem)).forEach(report()::add);
        if (!refusals.isEmpty()) {
            throw refuse(refusals);
        }
        stateStore.only(etcds).backups().forEach(store -> report().recovery().backups(cluster, store.etcd(), store.newestAt()));
    }

    private void listSet(List<SnapshotSet> sets, String name) {
        report().sets().replace(sets.stream().filter(s -> s.set().equals(name)).toList());
    }

    @Override
    protected SetProof known(SnapshotSet set) {
        return inspection.known(set);
    }

    private Proposals proposals(Facts facts, List<SnapshotSet> sets) {
        return new Proposals(facts, cluster, sets, new Proposals.Options(scope().generation(), wish(), overrides(),
                inspection::proof));
    }

    private Proposal proposed(Facts facts, List<SnapshotSet> sets, Optional<Snapshot> one) {
        Proposals proposals = proposals(facts, sets);
        if (empty) {
            return proposals.ofNothing(scope().etcds(), member);
        }
        if (one.isPresent()) {
            return proposals.ofSnapshot(one.get(), scope().etcds().iterator().next(), member);
        }
        return set == null ? proposals.ofNewest(scope().etcds(), stage) : proposals.ofSet(set, scope().etcds(), stage);
    }

    /** What EC2 would refuse is refused before anything is done. */
    private void checkVolumes(Restore restore, String source) {
        for (Restore.NewVolume volume : restore.newVolumes().values()) {
            Optional<String> why = volume.spec().refusal(wish());
            if (why.isPresent() && wish().equals(Wish.NONE)) {
                throw refused(Problem.error(ProblemCode.VOLUME_IMPOSSIBLE, source,
                        "EC2 does not accept the recorded volume settings: " + why.get()));
            }
            if (why.isPresent()) {
                throw wrongUsage("EC2 would reject a volume: " + why.get());
            }
        }
    }

    private void warn(Restore restore) {
        overrides().stream().filter(o -> o != GuardOverride.FOR_REBUILD).forEach(o -> report().add(Problem.warning(ProblemCode.OVERRIDDEN, "",
                o.option() + " disabled a safety check; acknowledged writes may be lost")));
        restore.givenUp(report().startedAt()).forEach(report()::add);
        restore.maybeEmpty().forEach(report()::add);
        restore.differingSettings().forEach(report()::add);
        InheritedTags.of(List.of(restore)).forEach(report()::add);
    }

    /** What only the end shows, and what remains to be done. */
    private void tell(Restore restore, List<RecoveryPoint> recovery, Ended ended, Set<String> encryptedByEc2) {
        String etcd = restore.etcds().get(0);
        boolean isNothingLeft = ended.judged().stream().anyMatch(e -> e.etcd().equals(etcd) && e.counted() == 0);
        if (isNothingLeft && ended.done().isEmpty()) {
            notes(etcd, ProblemCode.BACKUP_FIRST);
        }
        notes(etcd, ProblemCode.BACKUP_STORE, ProblemCode.NODES, ProblemCode.TERRAFORM);
        if (ended.outcome() != Outcome.REFUSED) {
            restore.startOrder().forEach(report()::add);
        }
        if (ended.outcome() == Outcome.PLANNED) {
            report().add(restore.expectedTime(rate));
        }
        if (!ended.done().isEmpty()) {
            restore.inTerraform(ended.done(), encryptedByEc2).forEach(report()::add);
            notes(etcd, ProblemCode.LEADER);
            followUp(etcd, recovery);
            next(restore, ended.done());
        }
    }

    private void followUp(String etcd, List<RecoveryPoint> recovery) {
        if (recovery.stream().anyMatch(RecoveryPoint::revisionGoesBack)) {
            notes(etcd, ProblemCode.REVISION);
        }
        if (recovery.stream().anyMatch(point -> point.source().isPresent())) {
            notes(etcd, ProblemCode.LAZY_LOAD);
            report().recovery().followUp("When etcd is up, follow " + Launcher.pathOf("runbooks/after-a-restore.md", console().env()));
        }
    }

    private Snapshot namedSnapshot() {
        return session().queries().snapshots(List.of(snapshot)).stream().findFirst().orElseThrow(() -> refused(Problem.error(
                ProblemCode.NO_SNAPSHOT, snapshot, "the snapshot was not found in this region", "check the account and the region")));
    }

    private RuntimeException nothingToRestore(Problem refusal, Facts facts, List<SnapshotSet> sets) {
        stateStore.problems().forEach(report()::add);
        Optional<MissingMember> missing = empty ? Optional.empty() : proposals(facts, sets).missingMember(refusal, scope().etcds());
        missing.flatMap(MissingMember::instead).ifPresent(instead -> report().next(commands().withStore(instead.words())));
        if (report().next().isEmpty()) {
            guide(cluster, facts, List.of());
        }
        return refused(missing.map(MissingMember::refusal).orElse(refusal));
    }

    private RuntimeException refused(Problem problem) {
        return refuse(List.of(problem), commands().verify(cluster)).leavingDecision();
    }

    /** A proposal that may be shown, and not be carried out as it is. */
    private Proposal shownOrMade(Proposal proposal) {
        boolean acts = isYes() && proposal.refusals().isEmpty();
        return acts && proposal.restore().isPresent()
                ? proposal.refusing(proposal.restore().get().refusalsToAct(isPlanNamed())) : proposal;
    }

    private Outcome rollBack(Facts facts) {
        stateStore.problems().forEach(report()::add);
        report().restore(rollback);
        Proposal first = rolledBack(facts);
        if (first.plan().isEmpty() && !first.refusals().isEmpty()) {
            throw refused(first.refusals().get(0));
        }
        Lookout lookout = new Lookout(session().queries(), facts, Set.of());
        return carryOut(shownOrMade(first), now -> shownOrMade(proposals(now, List.of()).ofBegunRollback(rollback, scope().etcds())), lookout,
                new TagChanger(lookout, new Ec2Writer(session().connection())), ended -> {
                    if (!ended.done().isEmpty()) {
                        report().next(commands().verify(cluster));
                    }
                });
    }

    private Proposal rolledBack(Facts facts) {
        return proposals(facts, List.of()).ofRollback(rollback, scope().etcds());
    }

    /** What is not the job of this command. Nothing in EC2 shows whether somebody did it, so it is said each time. */
    private void notes(String etcd, ProblemCode... codes) {
        String store = CommandWords.quoted(stateStore.address(etcd));
        Stream.of(codes).forEach(code -> report().add(Problem.note(code, code.remedy().replace("STORE", store))));
    }

    private void next(Restore restore, List<PlannedChange> done) {
        report().next(commands().verify(cluster));
        for (Problem problem : report().problems()) {
            // A recovered volume has its old tags, and would now be a duplicate of the new one.
            if (problem.code().equals(ProblemCode.IN_RECYCLE_BIN.word()) && report().next().contains(problem.hint())) {
                report().undo(problem.hint());
            }
        }
        // Without --etcd, the restore also includes etcd clusters that were restored from the set earlier.
        List<String> etcds = scope().etcds().isEmpty() ? done.stream().map(PlannedChange::etcd).toList() : restore.etcds();
        List<String> rollback = Rollback.options(restore.id(), etcds);
        report().undo(commands().of(List.of("restore-volume", "--cluster", cluster), rollback, commands().stateStore()));
    }

    /** Which zones there are is left to EC2. */
    static final class Zone extends TextForm {
        Zone() {
            super("[a-z]{2,5}(-[a-z0-9]+)+[a-z0-9]", "is not an availability zone such as eu-central-1a");
        }
    }

    /** EBS takes 100 to 300 MiB/s (CreateVolume, API reference). */
    static final class Rate implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            if (value.matches("[12]\\d\\d|300")) {
                return Integer.valueOf(value);
            }
            throw new TypeConversionException("'" + value + "' is not a rate from 100 to 300 MiB/s");
        }
    }

    static final class StageWord implements ITypeConverter<Stage> {
        @Override
        public Stage convert(String value) {
            return Stream.of(Stage.values()).filter(s -> s.name().toLowerCase(Locale.ROOT).equals(value)).findFirst()
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' is not one of quorum, rest, all"));
        }
    }

    public static void main(String[] args) {
        main(new RestoreVolume(), args);
    }
}
