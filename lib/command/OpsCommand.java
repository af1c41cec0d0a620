package command;

import aws.AwsFailure;
import aws.Connection;
import aws.Permissions;

import cluster.Problem;
import cluster.ProblemCode;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import report.Console;
import report.Foreseen;
import report.Report;

import store.BackupStores;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command that works on the etcd volumes of an AWS account. It declares the shared options and
 * wires the collaborators. Those that write to the report are available only once {@link #work} has
 * started.
 */
public abstract class OpsCommand extends ReportingCommand {
    @Mixin private AwsOptions aws;

    @Option(
            names = "--iam-policy",
            description = "print a least-privilege IAM policy for the command and exit")
    private boolean iamPolicy;

    private AwsSession session;
    private Optional<AwsSession> outer = Optional.empty();
    private NameResolver names;

    /** The options that select the cluster and its etcd clusters. */
    protected abstract ClusterOptions options();

    @Override
    protected final Map<String, String> meant(Map<String, String> env) {
        return TextForm.TypedVariables.meant(env);
    }

    @Override
    protected final boolean answers(PrintStream out) {
        if (iamPolicy) {
            checkUsage();
            Map<String, String> env = console().env();
            Map<String, List<String>> given = invocation().given();
            Optional.ofNullable(env.get("KOPS_STATE_STORE"))
                    .ifPresent(url -> given.putIfAbsent("--state-store", List.of(url)));
            List<String> roles = aws.roles(env);
            if (!roles.isEmpty()) {
                given.put(Permissions.ROLE, roles);
            }
            String cluster = options().cluster(env).orElse("");
            Permissions.Task task = new Permissions.Task(name(), aws.region(env), cluster, given);
            Map<String, Object> policy = Permissions.policy(task);
            if (List.of().equals(policy.get("Statement"))) {
                throw wrongUsage(
                        "--iam-policy: this command makes no AWS calls and needs no policy");
            }
            out.println(json(policy));
        }
        return iamPolicy;
    }

    @Override
    protected void warmUp(String[] args) {
        Connection.warmUp(
                AwsOptions.endpointIn(args).or(() -> Connection.endpointOf(System.getenv())));
    }

    @Override
    protected Optional<Foreseen> foreseen(RuntimeException failure) {
        if (failure instanceof ParameterException usage) {
            throw usage; // Some usage errors only show once AWS has answered.
        }
        return failure instanceof AwsFailure ofAws
                ? Optional.of(awsErrors().explain(ofAws))
                : Optional.empty();
    }

    /** Requires a cluster name, because a command must not guess which cluster to change. */
    protected final String namedCluster() {
        String missing = "no cluster specified: use --cluster or set KOPS_CLUSTER_NAME";
        return scope().cluster().orElseThrow(() -> wrongUsage(missing));
    }

    protected final Scope scope() {
        return new Scope(options().cluster(console().env()), options().etcds(), aws.generation());
    }

    /** Runs as a step of another command, with its sign-in and with what it has found. */
    public final Report runWithin(AwsSession shared, List<String> args, Console around) {
        outer = Optional.of(shared);
        return runWithin(shared.connection().stop(), args, around);
    }

    protected final AwsSession session() {
        if (session == null && outer.isPresent()) {
            session = outer.get();
            report().where("", session.connection().region(), scope().cluster().orElse(""));
        } else if (session == null) {
            session =
                    new AwsSession(
                            aws,
                            console(),
                            stop(),
                            this::say,
                            this::opened,
                            this::warnOfOtherIdentity);
        }
        return session;
    }

    private void warnOfOtherIdentity(String warning) {
        report().add(Problem.warning(ProblemCode.OTHER_IDENTITY, "", warning));
        say("Warning: " + warning);
    }

    private void opened(Connection connection) {
        String region = connection.region();
        report().where("", region, scope().cluster().orElse(""));
        Optional<String> ignored = aws.ignoredRegion(console().env(), region);
        if (ignored.isPresent()) {
            String conflict =
                    "Using the profile's region, "
                            + region
                            + ". The AWS CLI would use AWS_DEFAULT_REGION, "
                            + ignored.get()
                            + ".";
            report().add(Problem.warning(ProblemCode.REGION_CONFLICT, "", conflict));
            say("Warning: " + conflict);
        }
        if (invocation().omits("--state-store")) {
            BackupStores.configuredForKops(console().env()).ifPresent(report()::add);
        }
    }

    protected final NameResolver names() {
        if (names == null) {
            names =
                    new NameResolver(
                            scope(),
                            session(),
                            commands(),
                            report(),
                            console()::routine,
                            this::refuse);
        }
        return names;
    }

    protected final CommandLines commands() {
        return new CommandLines(aws, options(), invocation());
    }

    protected final ClusterStateLoader survey() {
        return new ClusterStateLoader(scope(), session(), commands(), report());
    }

    protected final AwsErrors awsErrors() {
        return new AwsErrors(aws, invocation(), commands(), report());
    }
}
