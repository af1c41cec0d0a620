package command;

import account.Instance;
import account.Snapshot;
import account.Volume;

import aws.AwsSettings;

import cluster.Clusters;
import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context.Scope;

import output.EtcdReport;
import output.ReportView;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import sets.OtherTools;

import tags.Characters;
import tags.ClusterTags;
import tags.EtcdTag;
import tags.ProblemCode;
import tags.Reason;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Matches typed names of clusters, etcd clusters, members and sets against what AWS has. */
public final class NameResolver {
    static final Names REGIONS = new Names(AwsSettings.knownRegions());

    private final Scope scope;
    private final AwsSession session;
    private final CommandLines commands;
    private final EtcdReport report;
    private final Consumer<String> say;
    private final BiFunction<List<Problem>, String, Foreseen> refuse;
    private Names seenClusters = new Names(List.of());

    NameResolver(
            Scope scope,
            AwsSession session,
            CommandLines commands,
            EtcdReport report,
            Consumer<String> say,
            BiFunction<List<Problem>, String, Foreseen> refuse) {
        this.scope = scope;
        this.session = session;
        this.commands = commands;
        this.report = report;
        this.say = say;
        this.refuse = refuse;
    }

    /** Returns the selected clusters, and names them on stderr and in the report. */
    public List<String> clusters(Facts facts) {
        return clusters(facts, true);
    }

    /**
     * @param expectsVolumes false in a backup region, where a cluster without volumes is normal
     */
    public List<String> clusters(Facts facts, boolean expectsVolumes) {
        return clusters(facts, scope.clusters(facts), expectsVolumes);
    }

    /** The same for clusters that the caller selected, for example by their snapshots. */
    public List<String> clusters(Facts facts, List<String> clusters, boolean expectsVolumes) {
        String region = session.connection().region();
        List<String> seen = List.copyOf(QuorumJudgement.clusters(facts));
        // Without any instance, finding the account ID takes another API call.
        String account =
                facts.instances().values().stream()
                        .map(Instance::account)
                        .findFirst()
                        .orElseGet(session.connection()::account);
        report.where(account, region, String.join(",", clusters));
        String shown = account.isEmpty() ? "unknown" : account;
        say.accept("Account " + shown + ", region " + region + ", " + inWords(clusters));
        String remedy = ProblemCode.CLUSTER_UNSEEN.remedy();
        if (expectsVolumes && seen.isEmpty() && !REGIONS.contain(region)) {
            String what =
                    "no volumes found, and %s is not a known region; closest matches: %s"
                            .formatted(Characters.shown(region), REGIONS.nearestInWords(region));
            Problem problem = Problem.error(ProblemCode.CLUSTER_UNSEEN, region, what, remedy);
            throw refuse.apply(List.of(problem), inNearestRegion(commands, region));
        }
        seenClusters = new Names(seen);
        if (expectsVolumes && scope.cluster().isEmpty() && !clusters.isEmpty()) {
            clusters.stream()
                    .filter(name -> !seen.contains(name) && !facts.runningNodes(name).isEmpty())
                    .forEach(this::reportOnlyNodes);
        } else if (expectsVolumes && (clusters.isEmpty() || !seen.containsAll(clusters))) {
            if (!seen.isEmpty()) {
                remedy =
                        "clusters in this region: " + seenClusters.nearestInWords(report.cluster());
            }
            report.add(Problem.error(ProblemCode.CLUSTER_UNSEEN, "", noVolume(), remedy));
        }
        mustBeKnown(scope.etcds(), facts, clusters);
        return clusters;
    }

    private void reportOnlyNodes(String cluster) {
        String what =
                "no etcd volumes found for %s in %s, but its control-plane nodes are running"
                        .formatted(Characters.beside(cluster), report.region());
        String hint =
                "if you deleted the cluster intentionally, remove its nodes too. Otherwise, see runbooks/quorum-lost.md";
        report.add(Problem.error(ProblemCode.CLUSTER_UNSEEN, cluster, what, hint));
    }

    private String inWords(List<String> clusters) {
        if (clusters.isEmpty()) {
            return "no cluster found";
        }
        String words = ReportView.inWords(report.clusters());
        return words.endsWith(" clusters") ? words : "cluster " + words;
    }

    /** Only a suggestion: the typed region is tried first, because it may be a new one. */
    static String inNearestRegion(CommandLines commands, String region) {
        return commands.inRegion(
                REGIONS.nearest(region).get(0), Optional.empty(), "verify-quorum-volumes");
    }

    /** The etcd clusters that kops defines are exempt, because they may have lost every volume. */
    private void mustBeKnown(Set<String> typed, Facts facts, List<String> clusters) {
        Set<String> strange = new TreeSet<>(typed);
        strange.removeAll(EtcdTag.KNOWN_ETCDS);
        if (strange.isEmpty()) {
            return;
        }
        Clusters index = new Clusters(facts);
        List<EtcdCluster> judged = new ArrayList<>();
        for (String cluster : clusters) {
            judged.addAll(QuorumJudgement.judge(index, cluster, scope.generation(), Set.of()));
        }
        Names etcds = new Names(judged.stream().map(EtcdCluster::etcd).toList());
        for (String name : strange) {
            if (!etcds.contain(name)) {
                List<String> of =
                        clusters.size() == 1 ? List.of("--cluster", clusters.get(0)) : List.of();
                String what =
                        "found no etcd cluster in "
                                + ReportView.inWords(report.clusters())
                                + " named ";
                what += Characters.shown(name) + beside(etcds, name);
                String remedy = ProblemCode.UNKNOWN_ETCD.remedy();
                Problem problem = Problem.error(ProblemCode.UNKNOWN_ETCD, name, what, remedy);
                String verify = commands.of(List.of("verify-quorum-volumes"), of);
                throw refuse.apply(List.of(problem), meantInstead(etcds, name).orElse(verify));
            }
        }
    }

    /** Refuses if no volume, node or snapshot names the cluster: the name or region is wrong. */
    public void mustHaveTrace(Facts facts, String cluster) {
        boolean isSeen =
                seenClusters.contain(cluster)
                        || facts.instances().values().stream()
                                .anyMatch(node -> ClusterTags.isNodeOf(cluster, node));
        if (isSeen) {
            return; // Indexing the region for each of its clusters would take quadratic time.
        }
        Clusters index = new Clusters(facts);
        if (index.records(cluster).isEmpty() && index.memberSnapshots(cluster).isEmpty()) {
            throw seenClusters.all().isEmpty()
                    ? new Foreseen(
                            Outcome.REFUSED,
                            Reason.Code.NO_VOLUME,
                            noVolume(),
                            suggestOtherRegions())
                    : refuseForWantOfVolumes();
        }
    }

    /** Refuses a volume that EC2 has not returned, and names the cluster's own. */
    public void mustSeeVolume(String typed, Facts facts, String cluster) {
        if (facts.volume(typed).isPresent()) {
            return;
        }
        Names volumes =
                new Names(new Clusters(facts).volumes(cluster).stream().map(Volume::id).toList());
        String what = "the volume was not found in this region";
        String hint =
                "etcd volumes of "
                        + CommandWords.quoted(cluster)
                        + ": "
                        + volumes.nearestInWords(typed);
        Problem problem = Problem.error(ProblemCode.VOLUME_UNSEEN, typed, what, hint);
        throw refuse.apply(List.of(problem), commands.verify(cluster)).leavingDecision();
    }

    /** Resolves a member of the selected etcd cluster. */
    public String member(String typed, Facts facts, String cluster) {
        List<EtcdCluster> judged =
                QuorumJudgement.judge(facts, cluster, scope.generation(), scope.etcds());
        return meant(typed, judged.stream().flatMap(e -> e.membersExpected().stream()).toList());
    }

    /** Resolves a snapshot set, and refuses an unknown one. Returns null if none was typed. */
    public String set(String typed, String cluster, List<Snapshot> snapshots) {
        Stream<String> names = snapshots.stream().flatMap(s -> s.record().set().stream());
        return set(typed, cluster, names);
    }

    public String set(String typed, String cluster, Stream<String> names) {
        Names sets = new Names(names.distinct().toList());
        String name = meant(typed, sets.all());
        if (name != null && !sets.contain(name)) {
            String what = cluster + " has no snapshot set " + name + beside(sets, name);
            String otherTool = "if another tool took one, " + OtherTools.howToExport("SNAP");
            String remedy = sets.all().isEmpty() ? otherTool : ProblemCode.NO_SNAPSHOT.remedy();
            Problem problem = Problem.error(ProblemCode.NO_SNAPSHOT, name, what, remedy);
            String list = commands.of("list-snapshots", "--cluster", cluster);
            throw refuse.apply(List.of(problem), meantInstead(sets, name).orElse(list));
        }
        return name;
    }

    /** The refusal for commands that need at least one volume. */
    public Foreseen refuseForWantOfVolumes() {
        String typed = report.cluster();
        String look = seenClusters.nearest(typed).stream().findFirst().orElse(typed);
        List<String> words = look.isEmpty() ? List.of() : List.of("--cluster", look);
        String others = seenClusters.all().isEmpty() ? "" : beside(seenClusters, typed);
        String what = noVolume() + others;
        String verify = commands.of(List.of("verify-quorum-volumes"), words);
        Optional<String> same = seenClusters.nearly(typed).map(c -> commands.sameFor(typed, c));
        return new Foreseen(Outcome.REFUSED, Reason.Code.NO_VOLUME, what, same.orElse(verify));
    }

    /** Makes a search of every region the next step, and returns that command. */
    public String suggestOtherRegions() {
        String verify =
                commands.inRegion("REGION", Optional.empty(), "verify-quorum-volumes", "-o", "line")
                        .replace("REGION", "\"$region\"");
        String regions = "aws ec2 describe-regions --output text --query 'Regions[].[RegionName]'";
        String loop =
                "for region in $(" + regions + commands.awsOptions() + "); do " + verify + "; done";
        report.next(loop);
        return loop;
    }

    private String noVolume() {
        String cluster = report.cluster();
        String shown = cluster.isEmpty() ? "any kops cluster" : Characters.beside(cluster);
        return "no etcd volumes found for " + shown + " in " + report.region();
    }

    /** Ends a message about an unknown name with the likely alternatives. */
    private static String beside(Names known, String typed) {
        return known.nearly(typed)
                .map(name -> ". Did you mean " + name + "?")
                .orElse("; found in this region: " + known.nearestInWords(typed));
    }

    /** The typed command with the likely name. It omits --yes, so it shows its plan first. */
    private Optional<String> meantInstead(Names known, String typed) {
        Optional<String> likely = known.nearly(typed);
        likely.ifPresent(name -> commands.invocation().replace(typed, name));
        return likely.map(name -> commands.same(List.of()));
    }

    /** Corrects a name that differs only in case, also in the commands that are printed later. */
    private String meant(String typed, Collection<String> known) {
        String name = typed == null ? null : new Names(known).meant(typed);
        if (name != null && !name.equals(typed)) {
            commands.invocation().replace(typed, name);
        }
        return name;
    }
}
