package command;

import cluster.CommandWords;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say which cluster and which of its etcd clusters are meant, and in which AWS account. */
public abstract class ClusterOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private AwsOptions aws;

    /** Those that a command declares. Empty if it does not use AWS. */
    static Optional<ClusterOptions> of(CommandSpec command) {
        return command.mixins().values().stream().map(CommandSpec::userObject).filter(ClusterOptions.class::isInstance)
                .map(ClusterOptions.class::cast).findFirst();
    }

    final AwsOptions aws() {
        return aws;
    }

    abstract Optional<String> option();

    abstract Set<String> etcds();

    /** The cluster that was named, by option or by environment. */
    public final Optional<String> cluster(Map<String, String> env) {
        return option().or(() -> TextForm.ClusterName.ofVariable(spec.commandLine(), env));
    }

    /** The cluster as words, when only the environment names it: the printed command line must work elsewhere too. */
    final String clusterAgain(Map<String, String> env) {
        return option().isPresent() ? "" : cluster(env).map(c -> CommandWords.option("--cluster", c)).orElse("");
    }

    /** For commands that take every cluster of the region when none is named. */
    public static final class AnyCluster extends ClusterOptions {
        @Option(names = "--cluster", paramLabel = "NAME", converter = TextForm.ClusterName.class,
                description = "the kops cluster (default: KOPS_CLUSTER_NAME, otherwise every cluster in the region)")
        private String cluster;

        @Option(names = "--etcd", paramLabel = "NAME", converter = TextForm.EtcdName.class, split = TextForm.LIST, hideParamSyntax = true,
                description = "only this etcd cluster: main, events, cilium, leases; repeatable (default: all)")
        private Set<String> etcds = new LinkedHashSet<>();

        @Override
        Optional<String> option() {
            return Optional.ofNullable(cluster);
        }

        @Override
        Set<String> etcds() {
            return etcds;
        }
    }

    /** For a command that always works on all etcd clusters of one named cluster. */
    public static class WholeCluster extends ClusterOptions {
        @Option(names = "--cluster", paramLabel = "NAME", converter = TextForm.ClusterName.class,
                description = "the kops cluster (required unless KOPS_CLUSTER_NAME is set)")
        private String cluster;

        @Override
        Optional<String> option() {
            return Optional.ofNullable(cluster);
        }

        @Override
        Set<String> etcds() {
            return Set.of();
        }
    }

    /** For commands that change a cluster, which must therefore be named. */
    public static final class NamedCluster extends WholeCluster {
        @Option(names = "--etcd", paramLabel = "NAME", converter = TextForm.EtcdName.class, split = TextForm.LIST, hideParamSyntax = true,
                description = "only this etcd cluster: main, events, cilium, leases; repeatable (default: all that need it)")
        private Set<String> etcds = new LinkedHashSet<>();

        @Override
        Set<String> etcds() {
            return etcds;
        }
    }
}
