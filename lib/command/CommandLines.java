package command;

import account.Snapshot;

import cluster.CommandWords;

import output.Launcher;

import picocli.CommandLine.Option;

import sets.ConfirmedData;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Builds commands for the operator to paste. They target the same AWS account as this run. */
public record CommandLines(AwsOptions aws, ClusterOptions options, Invocation invocation) {
    private static final String FAILED = "--failed";

    /** Declares the option that names failed volumes, which printed commands repeat. */
    public static final class FailedVolumes {
        @Option(
                names = FAILED,
                paramLabel = "VOLUME",
                converter = TextForm.VolumeId.class,
                split = TextForm.LIST,
                hideParamSyntax = true,
                description =
                        "treat this volume as failed, and its data as lost (not verified); repeatable")
        private Set<String> ids = new LinkedHashSet<>();
    }

    /** They repeat the option, so that the next command plans with the same facts. */
    private static final List<String> WITH_FAILED =
            List.of("verify-quorum-volumes", "fix-tags", "restore-volume");

    /** A command of etcd-ops. The first word is its name. */
    public String of(String... words) {
        return of(List.of(words));
    }

    @SafeVarargs
    public final String of(List<String>... words) {
        List<String> all = new ArrayList<>();
        for (List<String> part : words) {
            all.addAll(part);
        }
        if (WITH_FAILED.contains(all.get(0)) && !all.contains("--rollback")) {
            failedVolumes().forEach(id -> all.addAll(List.of(FAILED, id)));
        }
        return command(all) + aws.whereAgain();
    }

    /** The volumes that the operator has named as failed. */
    List<String> failedVolumes() {
        return invocation.given().getOrDefault(FAILED, List.of());
    }

    /** The command that lists a cluster's volumes, for an operator who has named a wrong one. */
    String verifyWithoutFailed(String cluster) {
        return command(List.of("verify-quorum-volumes", "--cluster", cluster)) + aws.whereAgain();
    }

    /** A command that plans with the same state store as this run. */
    public String withStore(List<String> words) {
        return of(words, stateStore());
    }

    /** The command that checks the cluster again. */
    public String verify(String cluster) {
        return withStore(List.of("verify-quorum-volumes", "--cluster", cluster));
    }

    /** Ends a hint with the command by which the operator confirms the cluster's present data. */
    public String howToConfirm(String cluster, Instant now) {
        List<String> words = List.of("snapshot-all", "--cluster", cluster);
        return ". Only if the cluster has the data that you want: "
                + of(words, ConfirmedData.options(now), stateStore());
    }

    /** The option that names the state store, if it was typed. */
    public List<String> stateStore() {
        List<String> url = invocation.given().getOrDefault("--state-store", List.of());
        return url.isEmpty() ? List.of() : List.of("--state-store", url.get(0));
    }

    /** A command for another region, optionally with another profile. */
    public String inRegion(String region, Optional<String> profile, String... words) {
        return command(List.of(words)) + aws.whereAgain(region, profile);
    }

    private String command(List<String> all) {
        String program = Launcher.of(invocation.env()).command(all.get(0));
        String arguments = CommandWords.quoted(all.subList(1, all.size()));
        return (program + " " + arguments).strip() + aws.versionAgain();
    }

    /** A command that runs a function of {@code runbooks/commands.sh} for one etcd cluster. */
    public String onNodes(String cluster, String etcd, String... function) {
        return onNodes(cluster, List.of(etcd), List.of(function));
    }

    /** It works in any shell, because it names the account, cluster and etcd clusters itself. */
    public String onNodes(String cluster, List<String> etcds, List<String> function) {
        Map<String, String> env = invocation.env();
        Map<String, String> variables = new TreeMap<>(aws.asVariables(env));
        variables.put("KOPS_CLUSTER_NAME", cluster);
        if (!etcds.isEmpty() && !etcds.equals(List.of("main"))) {
            variables.put("ETCD", String.join(" ", etcds));
        }
        List<String> words = new ArrayList<>();
        variables.forEach((name, value) -> words.add(name + "=" + CommandWords.quoted(value)));
        return Launcher.functionCall(String.join(" ", words), CommandWords.quoted(function), env);
    }

    /** The typed command with its cluster named, and these words instead of --yes and --plan. */
    public String same(List<String> instead) {
        return same(options.clusterAgain(invocation.env()), instead);
    }

    private String same(String cluster, List<String> instead) {
        List<String> words = invocation.without(List.of("--yes", "--plan"));
        words.addAll(instead);
        String arguments = words.isEmpty() ? "" : " " + CommandWords.quoted(words);
        return invocation.command() + cluster + arguments;
    }

    /** The typed command with its cluster named, and without these options. */
    public String without(String... dropped) {
        String arguments = CommandWords.quoted(invocation.without(List.of(dropped)));
        String cluster = options.clusterAgain(invocation.env());
        return (invocation.command() + cluster + " " + arguments).strip();
    }

    /** The typed command for another cluster. It omits --yes, so it shows its plan first. */
    String sameFor(String typed, String cluster) {
        invocation.replace(typed, cluster);
        String option = CommandWords.option("--cluster", cluster);
        return same(options.option().isPresent() ? "" : option, List.of());
    }

    /** The AWS CLI commands that delete these snapshots, as one line. */
    public String deleting(List<Snapshot> snapshots) {
        return snapshots.stream()
                .map(each -> CommandWords.quoted(each.id()))
                .map(id -> "aws ec2 delete-snapshot --snapshot-id " + id + awsOptions())
                .collect(Collectors.joining(" && "));
    }

    /** The region, profile and endpoint options. The AWS CLI accepts the same spelling. */
    public String awsOptions() {
        return aws.forAwsCli();
    }

    public String awsOptions(String region, Optional<String> profile) {
        return aws.whereAgain(region, profile);
    }
}
