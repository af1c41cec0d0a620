package command;

import aws.Connection;
import aws.Permissions;

import cluster.Clusters;
import cluster.Facts;

import output.Console;
import output.EtcdReport;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import process.Stop;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import store.BackupStores;
import store.StoreAcl;

import tags.Generation;
import tags.ProblemCode;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one run of a command is handed: the console, the report, the scope and the connection to
 * AWS. Only a command with {@link ClusterOptions} has the last two.
 */
public final class Context {
    /**
     * The cluster, etcd clusters and kops generation that the options and the environment select.
     * An empty value means that the user did not restrict it.
     */
    public record Scope(
            Optional<String> cluster, Set<String> etcds, Optional<Generation> generation) {
        /** The named cluster, otherwise every cluster with volumes or running nodes. */
        public List<String> clusters(Facts facts) {
            if (cluster.isPresent()) {
                return List.of(cluster.get());
            }
            Clusters index = new Clusters(facts);
            return Stream.concat(index.names().stream(), index.withOnlyNodes().stream())
                    .sorted()
                    .toList();
        }
    }

    private final CommandSpec spec;
    private final Invocation invocation;
    private final Console console;
    private final Stop stop;
    private final EtcdReport report;
    private final Optional<AwsSession> outer;
    private AwsSession session;
    private NameResolver names;

    /**
     * @param outer the session of the command that runs this one as a step
     */
    Context(
            CommandSpec spec,
            Invocation invocation,
            Console console,
            Stop stop,
            Optional<AwsSession> outer) {
        this.spec = spec;
        this.invocation = invocation;
        this.console = console;
        this.stop = stop;
        this.outer = outer;
        report = new EtcdReport(spec.name(), console.time());
    }

    public Invocation invocation() {
        return invocation;
    }

    public Console console() {
        return console;
    }

    /** Ctrl-C, and the pauses that it cuts short. */
    public Stop stop() {
        return stop;
    }

    public EtcdReport report() {
        return report;
    }

    /** A report for findings that do not belong in the command's own. */
    public EtcdReport scratchReport() {
        return new EtcdReport(spec.name(), console.time());
    }

    /** The same run with such a report. */
    public Context scratch() {
        return new Context(spec, invocation, console, stop, Optional.of(session()));
    }

    public Instant now() {
        return console.time().instant();
    }

    /** Logs a completed step on stderr. */
    public void say(String step) {
        console.progress(step);
    }

    /** The exception that makes the command exit 2, without a report. */
    public ParameterException wrongUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** For refusals whose hint is a complete command. */
    public Foreseen refuse(List<Problem> refusals) {
        return refuse(refusals, refusals.get(0).hint());
    }

    /** Reports every refusal, and returns the first one as the error to throw. */
    public Foreseen refuse(List<Problem> refusals, String tryCommand) {
        List<Problem> problems = refusals.stream().distinct().toList();
        problems.forEach(report::add);
        Problem first = problems.get(0);
        String where = first.resource().isEmpty() ? "" : " on " + first.resource();
        int more = problems.size() - 1;
        String others = more == 0 ? "" : " (" + more + " more in the report)";
        String error = "refused" + where + ": " + first.code() + ": " + first.summary() + others;
        return new Foreseen(Outcome.REFUSED, first, error, tryCommand);
    }

    public Scope scope() {
        return new Scope(options().cluster(console.env()), options().etcds(), aws().generation());
    }

    /** Requires a cluster name, because a command must not guess which cluster to change. */
    public String namedCluster() {
        String missing = "no cluster specified: use --cluster or set KOPS_CLUSTER_NAME";
        return scope().cluster().orElseThrow(() -> wrongUsage(missing));
    }

    public AwsSession session() {
        if (session == null && outer.isPresent()) {
            session = outer.get();
            report.where("", session.connection().region(), scope().cluster().orElse(""));
        } else if (session == null) {
            session =
                    new AwsSession(
                            aws(),
                            scope().cluster().isEmpty(),
                            console,
                            stop,
                            this::say,
                            this::opened);
        }
        return session;
    }

    private void opened(Connection connection) {
        String region = connection.region();
        report.where("", region, scope().cluster().orElse(""));
        Optional<String> ignored = aws().ignoredRegion(console.env(), region);
        if (ignored.isPresent()) {
            warn(
                    ProblemCode.REGION_CONFLICT,
                    "Using the profile's region, %s. The AWS CLI would use AWS_DEFAULT_REGION, %s."
                            .formatted(region, ignored.get()));
        }
        if (invocation.omits("--state-store")) {
            BackupStores.configuredForKops(console.env()).ifPresent(report::add);
        }
    }

    private void warn(ProblemCode code, String warning) {
        report.add(Problem.warning(code, "", warning));
        say("Warning: " + warning);
    }

    public NameResolver names() {
        if (names == null) {
            names =
                    new NameResolver(
                            scope(), session(), commands(), report, console::routine, this::refuse);
        }
        return names;
    }

    public ClusterStateLoader loader() {
        return new ClusterStateLoader(scope(), session(), commands(), report);
    }

    public CommandLines commands() {
        return new CommandLines(aws(), options(), invocation);
    }

    public AwsErrors awsErrors() {
        return new AwsErrors(aws(), invocation, commands(), report);
    }

    /** The least-privilege policy for this command line. */
    Map<String, Object> iamPolicy() {
        Map<String, String> env = console.env();
        Map<String, List<String>> given = invocation.given();
        Optional.ofNullable(env.get("KOPS_STATE_STORE"))
                .ifPresent(url -> given.putIfAbsent("--state-store", List.of(url.strip())));
        StoreAcl.of(env).name().ifPresent(acl -> given.put(Permissions.ACL, List.of(acl)));
        List<String> roles = aws().roles(env);
        if (!roles.isEmpty()) {
            given.put(Permissions.ROLE, roles);
        }
        String cluster = options().cluster(env).orElse("");
        Permissions.Task task =
                new Permissions.Task(
                        spec.name(), aws().region(spec.commandLine(), env), cluster, given);
        Map<String, Object> policy = Permissions.policy(task);
        if (List.of().equals(policy.get("Statement"))) {
            throw wrongUsage("--iam-policy: this command makes no AWS calls and needs no policy");
        }
        return policy;
    }

    private ClusterOptions options() {
        return ClusterOptions.of(spec).orElseThrow();
    }

    private AwsOptions aws() {
        return options().aws();
    }
}
