package command;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

import aws.AwsFailure;
import aws.AwsSettings;
import aws.Connection;
import ec2.Ec2Queries;
import aws.KeyStates;
import cluster.Deleted;
import cluster.Facts;
import cluster.Instance;
import cluster.Snapshot;
import cluster.EtcdCluster;
import cluster.Findings;
import cluster.QuorumJudgement;
import cluster.Reason;
import aws.Permissions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import cluster.Characters;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.Problem.Severity;
import cluster.ProblemCode;
import report.CommandWords;
import report.Foreseen;
import report.Outcome;
import report.Report.WayStep;
import sets.DeletedData;
import sets.SetProof;
import sets.SnapshotSet;
import steps.Account;
import steps.Step;
import steps.WayHome;
import cluster.Clusters;
import cluster.Generation;
import cluster.SnapshotRecord;

/** A command about the etcd volumes of an account: where they are, which are meant, and what AWS's failures mean. */
public abstract class OpsCommand extends ReportingCommand {
    /** EC2 refuses requests whose time is further off than a few minutes, so a later snapshot means a wrong clock here. */
    private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(5);

    private static final Names REGIONS = new Names(AwsSettings.knownRegions());

    @Mixin
    private AwsOptions aws;

    @Option(names = "--iam-policy", description = "print the least IAM policy that allows this command line, and do nothing else")
    private boolean iamPolicy;

    private Names seenClusters = new Names(List.of());
    private Connection connection;
    private Ec2Queries queries;

    @Override
    protected final Map<String, String> meant(Map<String, String> env) {
        return TextForm.TypedVariables.meant(env);
    }

    /** Which cluster and which etcd clusters are meant. */
    protected abstract ClusterOptions options();

    @Override
    protected final boolean answers(PrintStream out) {
        if (iamPolicy) {
            checkUsage();
            Map<String, String> env = console().env();
            Map<String, List<String>> given = given();
            Optional.ofNullable(env.get("KOPS_STATE_STORE")).ifPresent(url -> given.putIfAbsent("--state-store", List.of(url)));
            List<String> roles = aws.roles(env);
            if (!roles.isEmpty()) {
                given.put(Permissions.ROLE, roles);
            }
            Map<String, Object> policy = Permissions.policy(
                    new Permissions.Task(name(), aws.region(env), options().cluster(env).orElse(""), given));
            if (List.of().equals(policy.get("Statement"))) {
                throw wrongUsage("--iam-policy: this command line asks AWS for nothing, and needs no policy");
            }
            out.println(json(policy));
        }
        return iamPolicy;
    }

    @Override
    protected void warmUp(String[] args) {
        Connection.warmUp(AwsOptions.endpointIn(args).or(() -> Connection.endpointOf(System.getenv())));
    }

    @Override
    protected Optional<Foreseen> foreseen(RuntimeException failure) {
        if (failure instanceof ParameterException usage) {
            throw usage; // some options fit together or not only by what the region shows
        }
        return failure instanceof AwsFailure ofAws ? Optional.of(foreseen(ofAws)) : Optional.empty();
    }

    protected final Set<String> etcds() {
        return options().etcds();
    }

    /** The cluster that was named: a command that changes a cluster never chooses one itself. */
    protected final String namedCluster() {
        return options().cluster(console().env()).orElseThrow(
                () -> wrongUsage("no cluster is named: neither --cluster nor KOPS_CLUSTER_NAME is set"));
    }

    protected final Optional<Generation> generation() {
        return aws.generation();
    }

    /** Whoever asks first opens it. */
    protected final Connection connection() {
        if (connection == null) {
            connection = aws.connect(console().env()).until(stop(), this::say);
            report().where("", connection.region(), options().cluster(console().env()).orElse(""));
        }
        return connection;
    }

    protected final Ec2Queries queries() {
        queries = queries == null ? new Ec2Queries(connection()) : queries;
        return queries;
    }

    protected final Connection connect(String otherRegion, Optional<String> otherProfile) {
        return aws.connect(console().env(), otherRegion, otherProfile).until(stop(), this::say);
    }

    /** The cluster that was named, else all that the region shows. */
    protected final List<String> meantClusters(Facts facts) {
        return options().cluster(console().env()).map(List::of)
                .orElseGet(() -> List.copyOf(QuorumJudgement.clusters(facts)));
    }

    /** The clusters that are meant. stderr and report name them. */
    protected final List<String> clusters(Facts facts) {
        String region = connection().region();
        List<String> seen = List.copyOf(QuorumJudgement.clusters(facts));
        List<String> clusters = meantClusters(facts);
        // Where every node is gone, it takes another call.
        String account = facts.instances().values().stream().map(Instance::account).findFirst().orElseGet(connection::account);
        report().where(account, region, String.join(",", clusters));
        say("Account " + (account.isEmpty() ? "unknown" : account) + ", region " + region + ", " + inWords(clusters));
        if (seen.isEmpty() && !REGIONS.contain(region)) {
            throw refuse(List.of(Problem.error(ProblemCode.CLUSTER_UNSEEN, region, "nothing is there, and no region is known as "
                    + Characters.shown(region) + "; there are " + REGIONS.nearestInWords(region),
                    ProblemCode.CLUSTER_UNSEEN.remedy())), inNearestRegion(region));
        }
        if (clusters.isEmpty() || !seen.containsAll(clusters)) {
            report().add(Problem.error(ProblemCode.CLUSTER_UNSEEN, "", noVolume(), seen.isEmpty()
                    ? ProblemCode.CLUSTER_UNSEEN.remedy()
                    : "the region shows " + new Names(seen).nearestInWords(report().cluster())));
        }
        seenClusters = new Names(seen);
        mustBeKnown(etcds(), facts, clusters);
        return clusters;
    }

    private String inWords(List<String> clusters) {
        if (clusters.isEmpty()) {
            return "no cluster found";
        }
        String words = report().clustersInWords();
        return words.endsWith(" clusters") ? words : "cluster " + words;
    }

    /** AWS may have a region that is not known here, so the typed one is always asked first. */
    private String inNearestRegion(String region) {
        return commandLineIn(REGIONS.nearest(region).get(0), Optional.empty(), "verify-quorum-volumes");
    }

    /** An etcd cluster that kops knows may have lost every volume. Any other name must stand on a volume. */
    private void mustBeKnown(Set<String> typed, Facts facts, List<String> clusters) {
        Set<String> strange = new TreeSet<>(typed);
        strange.removeAll(QuorumJudgement.KNOWN_ETCDS);
        if (strange.isEmpty()) {
            return;
        }
        Clusters index = new Clusters(facts);
        Names etcds = new Names(clusters.stream().flatMap(c -> QuorumJudgement.judge(index, c, generation(), Set.of()).stream())
                .map(EtcdCluster::etcd).toList());
        for (String name : strange) {
            if (!etcds.contain(name)) {
                List<String> of = clusters.size() == 1 ? List.of("--cluster", clusters.get(0)) : List.of();
                throw refuse(List.of(Problem.error(ProblemCode.UNKNOWN_ETCD, name, "no etcd cluster of "
                        + report().clustersInWords() + " is named " + Characters.shown(name) + beside(etcds, name),
                        ProblemCode.UNKNOWN_ETCD.remedy())),
                        meantInstead(etcds, name).orElseGet(() -> commandLine(List.of("verify-quorum-volumes"), of)));
            }
        }
    }

    /**
     * Of a cluster that was named, something must be left: a volume, a node or a snapshot that names it. Else the name or the region is
     * wrong, and nothing is known of any etcd.
     */
    protected final void mustHaveTrace(Facts facts, String cluster) {
        boolean isSeen = seenClusters.contain(cluster)
                || facts.instances().values().stream().anyMatch(node -> Clusters.isNodeOf(cluster, node));
        if (!isSeen && new Clusters(facts).records(cluster).isEmpty()) {
            throw refuseForWantOfVolumes();
        }
    }

    /** The same for the member of the one etcd cluster that is named. */
    protected final String meantMember(String typed, Facts facts, String cluster) {
        return typed == null ? null : meant(typed, QuorumJudgement.judge(facts, cluster, generation(), etcds()).stream()
                .flatMap(etcd -> etcd.membersExpected().stream()).toList());
    }

    /** The same for sets, which are asked for again where no snapshot is of the set. */
    protected final String meantSet(String typed, String cluster, List<Snapshot> snapshots) {
        return meantSet(typed, cluster, snapshots.stream().flatMap(s -> SnapshotRecord.of(s).set().stream()));
    }

    protected final String meantSet(String typed, String cluster, Stream<String> names) {
        Names sets = new Names(names.distinct().toList());
        String name = meant(typed, sets.all());
        if (name != null && !sets.contain(name)) {
            throw refuse(List.of(Problem.error(ProblemCode.NO_SNAPSHOT, name, cluster + " has no set " + name + beside(sets, name),
                    sets.all().isEmpty() ? "restore-volume --snapshot takes a snapshot that another tool took"
                    : ProblemCode.NO_SNAPSHOT.remedy())),
                    meantInstead(sets, name).orElseGet(() -> commandLine("verify-snapshots", "--cluster", cluster)));
        }
        return name;
    }

    /** The end of a sentence about a name that nothing has. */
    private static String beside(Names known, String typed) {
        return known.nearly(typed).map(name -> ". Did you mean " + name + "?").orElse("; the region shows " + known.nearestInWords(typed));
    }

    /** This command line with the name that was probably meant. It shows its plan first. */
    private Optional<String> meantInstead(Names known, String typed) {
        return known.nearly(typed).map(name -> {
            replaceTyped(typed, name);
            return sameCommand(List.of());
        });
    }

    /** The name among those that there are, where only capitals differ. Command lines that are printed have it too. */
    protected final String meant(String typed, Collection<String> known) {
        String name = typed == null ? null : new Names(known).meant(typed);
        if (name != null && !name.equals(typed)) {
            replaceTyped(typed, name);
        }
        return name;
    }

    /**
     * The facts with what only further calls tell: which volumes are impaired, and which of these clusters' KMS keys cannot be
     * used. Who may not ask is told so, and the judgement goes on.
     *
     * @param impaired may have been asked beside the facts
     */
    protected final Facts withTroubles(Facts facts, List<String> clusters, Supplier<List<String>> impaired) {
        Clusters index = new Clusters(facts);
        KeyStates keys = new KeyStates(connection());
        Set<String> used = new TreeSet<>();
        for (String cluster : clusters) {
            index.volumes(cluster).forEach(volume -> used.add(volume.kmsKey()));
        }
        Supplier<Map<String, String>> unusable = Connection.beside(() -> keys.unusable(used));
        Map<String, String> troubles = new HashMap<>();
        try {
            impaired.get().forEach(volume -> troubles.put(volume, "impaired"));
        } catch (AwsFailure failure) {
            untold("", failure.getMessage());
        }
        troubles.putAll(unusable.get());
        keys.untold().forEach((key, code) -> untold(key, "asking KMS for " + key + ": " + code));
        return facts.withTroubles(troubles);
    }

    /**
     * The facts with all nodes and snapshots of those clusters in which anything is amiss. Every command looks so far, or it would
     * refuse a line that another one has tried. Healthy clusters need no call for it. Only snapshots may be left of events.
     */
    protected final Facts withRecords(Facts facts, List<String> clusters) {
        Clusters index = new Clusters(facts);
        List<String> amiss = new ArrayList<>();
        for (String cluster : clusters) {
            List<EtcdCluster> judged = QuorumJudgement.judge(index, cluster, generation(), Set.of());
            if (judged.size() < 2 || !judged.stream().allMatch(etcd -> etcd.isAtHome(facts))) {
                amiss.add(cluster);
            }
        }
        return amiss.isEmpty() ? facts : queries().withAllOf(amiss, facts);
    }

    /** The age of a set is told by this machine's clock. */
    protected final void checkClock(List<Snapshot> snapshots, Instant now) {
        snapshots.stream().filter(s -> s.startAt().isAfter(now.plus(CLOCKS_DIFFER))).findFirst().ifPresent(s -> {
            throw new Foreseen(Outcome.UNKNOWN, ProblemCode.CLOCK_BEHIND, "judging the age of " + s.id() + ": it was begun at "
                    + s.startAt() + ", and this machine says that it is " + now, "date --utc");
        });
    }

    /** Those of the keys that EC2 cannot use. The keys of the cluster's volumes are not asked for again. */
    protected final Map<String, String> unusable(Collection<String> keys, Facts facts, String cluster) {
        Set<String> unasked = new TreeSet<>(keys);
        new Clusters(facts).volumes(cluster).forEach(v -> unasked.remove(v.kmsKey()));
        Map<String, String> unusable = new KeyStates(connection()).unusable(unasked);
        unusable.putAll(facts.troubles());
        return unusable;
    }

    /**
     * Deleted is not gone: names what the Recycle Bin still has of a cluster in which a member has no volume. Who may not look
     * into it is told so.
     */
    protected final void deleted(Facts facts, String cluster) {
        deleted(QuorumJudgement.judge(facts, cluster, aws.generation(), etcds()), cluster);
    }

    protected final void deleted(List<EtcdCluster> judged, String cluster) {
        if (judged.stream().flatMap(e -> e.members().stream()).noneMatch(m -> m.claims().isEmpty())) {
            return;
        }
        try {
            List<Deleted> bin = queries().recycled();
            if (!bin.isEmpty()) {
                DeletedData.of(cluster, judged, queries().snapshotsOfCluster(cluster), bin).forEach(this::deleted);
            }
        } catch (AwsFailure failure) {
            report().add(new Problem(ProblemCode.BIN_UNREAD.word(), Severity.NOTE, "", failure.getMessage(),
                    ProblemCode.BIN_UNREAD.remedy()));
        }
    }

    private void deleted(DeletedData data) {
        String kind = data.isVolume() ? "volume" : "snapshot";
        String command = "aws ec2 restore-" + kind + "-from-recycle-bin --" + kind + "-id " + CommandWords.quoted(data.id())
                + whereAgain();
        String what = !data.isVolume() ? "a snapshot of the cluster was deleted"
                : data.isRecorded() ? "the volume of " + data.etcd() + " " + data.member()
                        + " was deleted. It holds every write that this member had"
                : "a volume of the zone of " + data.etcd() + " " + data.member() + " was deleted. It may be this member's";
        Severity severity = data.isRecorded() ? Severity.WARNING : Severity.NOTE;
        report().add(new Problem(ProblemCode.IN_RECYCLE_BIN.word(), severity, data.id(),
                what + ". The Recycle Bin keeps it until " + data.until(), command));
        if (data.isVolume() && data.isRecorded()) {
            report().next(command);
        }
    }

    protected final void untold(String resource, String why) {
        report().add(new Problem(ProblemCode.UNTOLD.word(), Severity.NOTE, resource, why, ProblemCode.UNTOLD.remedy()));
    }

    private String noVolume() {
        return "no etcd volume of " + (report().cluster().isEmpty() ? "any kops cluster" : Characters.beside(report().cluster())) + " in "
                + report().region();
    }

    /** For commands that cannot do anything without a volume. */
    protected final Foreseen refuseForWantOfVolumes() {
        String typed = report().cluster();
        String look = seenClusters.nearest(typed).stream().findFirst().orElse(typed);
        List<String> words = look.isEmpty() ? List.of() : List.of("--cluster", look);
        return new Foreseen(Outcome.REFUSED, Reason.Code.NO_VOLUME, "looking for what to do: " + noVolume()
                + (seenClusters.all().isEmpty() ? "" : beside(seenClusters, typed)),
                seenClusters.nearly(typed).map(this::sameCommandFor)
                        .orElseGet(() -> commandLine(List.of("verify-quorum-volumes"), words)));
    }

    /** Judges one cluster and reports what speaks against its volumes. */
    protected final List<EtcdCluster> judge(Facts facts, String cluster) {
        return judge(new Clusters(facts), cluster);
    }

    /** The same for one of many clusters, which share the index. */
    protected final List<EtcdCluster> judge(Clusters index, String cluster) {
        List<EtcdCluster> judged = QuorumJudgement.judge(index, cluster, aws.generation(), etcds());
        Findings.of(judged, etcds(), index.facts()).forEach(report()::add);
        report().judged(judged);
        return judged;
    }

    /** A whole command line for the same AWS; the first word is the command's name. */
    protected final String commandLine(String... words) {
        return commandLine(List.of(words));
    }

    @SafeVarargs
    protected final String commandLine(List<String>... words) {
        return commandWords(Stream.of(words).flatMap(List::stream).toList()) + aws.whereAgain();
    }

    /** The same for another region, and perhaps with another profile. */
    protected final String commandLineIn(String otherRegion, Optional<String> otherProfile, String... words) {
        return commandWords(List.of(words)) + aws.whereAgain(otherRegion, otherProfile);
    }

    /** The command line that runs a function of {@code runbooks/commands.sh} for one etcd cluster. */
    protected final String nodeCommandLine(String cluster, String etcd, String... function) {
        return new StepLines(aws, console().env(), cluster).onNodes(List.of(function), List.of(etcd));
    }

    private String commandWords(List<String> all) {
        return (launcher().command(all.get(0)) + " " + CommandWords.quoted(all.subList(1, all.size()))).strip()
                + aws.versionAgain();
    }

    /**
     * Reports the way from these facts to a healthy cluster, and its first step as the next one.
     *
     * @param store words that name the state store, for commands that read it
     * @param done the changes that this command has just made
     */
    protected final void wayHome(Facts facts, String cluster, List<String> store, List<PlannedChange> done) {
        Account account = new Account(facts, cluster, etcds(), generation(),
                given().containsKey("--inspect"), this::known, console().time().instant());
        StepLines lines = new StepLines(aws, console().env(), cluster);
        List<WayStep> way = new ArrayList<>();
        List<Step> steps = WayHome.from(account, done, WayHome.MOST_STEPS);
        for (Step step : steps) {
            String line = step.kind() != Step.Kind.COMMAND ? lines.of(step)
                    : commandLine(step.words(), step.readsStore() ? store : List.of());
            way.add(new WayStep(line, step.does(), Duration.ofSeconds(step.seconds())));
        }
        report().way(way);
        int shown = !steps.isEmpty() && steps.get(0).isSaving() ? 2 : 1;
        way.stream().limit(shown).forEach(step -> report().next(step.line()));
    }

    /** What this run has found out about the data in a set. */
    protected SetProof known(SnapshotSet set) {
        return SetProof.UNREAD;
    }

    /** This command line for another cluster. It shows its plan first. */
    private String sameCommandFor(String cluster) {
        replaceTyped(report().cluster(), cluster);
        return sameCommand(options().option().isPresent() ? "" : " --cluster " + CommandWords.quoted(cluster), List.of());
    }

    /** This command line again, with the cluster it meant and with other words in the place of --yes and --plan. */
    protected final String sameCommand(List<String> instead) {
        return sameCommand(options().clusterAgain(console().env()), instead);
    }

    private String sameCommand(String cluster, List<String> instead) {
        List<String> words = typedWithout(List.of("--yes", "--plan"));
        words.addAll(instead);
        return launcher().command(name()) + cluster + (words.isEmpty() ? "" : " " + CommandWords.quoted(words));
    }

    /** The options that say which AWS is meant, as words; the AWS CLI spells them as we do. */
    protected final String whereAgain() {
        return aws.whereAgain();
    }

    protected final String whereAgain(String otherRegion, Optional<String> otherProfile) {
        return aws.whereAgain(otherRegion, otherProfile);
    }

    /** A failure that means something else than that AWS cannot be asked. */
    protected final Foreseen foreseen(AwsFailure failure, Outcome outcome, String tryCommand) {
        return new Foreseen(outcome, failure.code(), failure.getMessage(), tryCommand);
    }

    /** Where nothing answers, the region may not exist. */
    private String lookAtRegion(String region) {
        boolean isStrange = !region.isEmpty() && !REGIONS.contain(region);
        return isStrange ? inNearestRegion(region) : "aws ec2 describe-availability-zones" + whereAgain();
    }

    /** What signs in where no profile tells it. Who names one of several may mean another account. */
    private String signIn(List<String> profiles, String again) {
        return switch (profiles.size()) {
            case 0 -> "aws configure sso";
            case 1 -> again + " --profile " + CommandWords.quoted(profiles.get(0));
            default -> "aws configure list-profiles";
        };
    }

    /** Some people have no account at hand, and only want to see what this is. */
    private String withoutAws(AwsFailure failure) {
        boolean isNew = failure.kind() == AwsFailure.Kind.NO_CREDENTIALS && failure.signIn().isEmpty()
                && failure.profiles().isEmpty();
        return isNew ? "; to see the tool without AWS: " + launcher().command("game-day") : "";
    }

    /** A profile that was mistyped, in an option or in the environment. */
    private Foreseen unknownProfile(AwsFailure failure) {
        String typed = aws.profile(console().env());
        Names profiles = new Names(failure.profiles());
        String tryCommand = profiles.nearly(typed).map(meant -> {
            replaceTyped(typed, meant);
            return again(List.of(arguments()))
                    + (List.of(arguments()).contains(meant) ? "" : " --profile " + CommandWords.quoted(meant));
        }).orElse("aws configure list-profiles");
        return new Foreseen(Outcome.UNKNOWN, failure.code(), failure.getMessage() + "; there are " + profiles.nearestInWords(typed),
                tryCommand);
    }

    protected final Foreseen foreseen(AwsFailure failure) {
        if (failure.kind() == AwsFailure.Kind.BAD_PROFILE && !failure.profiles().isEmpty()) {
            return unknownProfile(failure);
        }
        String again = again(List.of(arguments()));
        String tryCommand = switch (failure.kind()) {
            case NO_REGION -> again + " --region eu-central-1";
            case BAD_ENDPOINT -> "env -u " + failure.variable() + " " + again + " --endpoint-url http://127.0.0.1:4566";
            case BAD_VARIABLE -> "env -u " + failure.variable() + " " + again;
            case BAD_PROFILE -> "aws configure list-profiles";
            case NO_CREDENTIALS -> failure.signIn().orElseGet(() -> signIn(failure.profiles(), again));
            case DENIED -> again + " --iam-policy";
            case BAD_CREDENTIALS -> "aws sts get-caller-identity" + whereAgain();
            case UNREACHABLE -> lookAtRegion(report().region());
            case GARBLED, THROTTLED, SERVER, REJECTED -> again;
        };
        return new Foreseen(Outcome.UNKNOWN, failure.code(), failure.getMessage() + withoutAws(failure), tryCommand);
    }
}
