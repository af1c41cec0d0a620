package command;

import account.Snapshot;
import account.Volume;

import aws.AwsFailure;
import aws.Connection;
import aws.KeyStates;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Findings;
import cluster.IgnoredValues;
import cluster.LeftBehind;
import cluster.QuorumJudgement;
import cluster.VolumeHealth;

import command.Context.Scope;

import ec2.ClusterSearch;

import output.EtcdReport;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import store.StateStoreReader;
import store.StoreContents;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Loads the state that commands plan with, and reports the findings. Every command must see the
 * same facts, or it could refuse a step that another one suggested. If an optional read fails, its
 * facts stay unknown.
 */
public record ClusterStateLoader(
        Scope scope, AwsSession session, CommandLines commands, EtcdReport report) {
    /** EC2 rejects requests with more skew, so a later snapshot means the local clock is wrong. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    /** An attachment usually takes seconds. */
    private static final Duration LONGEST_ATTACHMENT = Duration.ofMinutes(10);

    /** Adds what the volumes' snapshots contain. */
    public interface ContentReader {
        ContentReader NONE = (facts, clusters, etcds, search) -> facts;

        Facts withContents(
                Facts facts, Collection<String> clusters, Set<String> etcds, ClusterSearch search);
    }

    /** A loader for a check whose findings do not belong in the command's report. */
    public ClusterStateLoader reportingTo(EtcdReport other) {
        return new ClusterStateLoader(scope, session, commands, other);
    }

    /**
     * Loads one cluster. The caller reports the state store's problems, because their severity
     * depends on the command.
     *
     * @param seen the volumes of the region, from which the caller has resolved the cluster's name
     * @param stateStore its URL; empty if there is none
     */
    public ClusterState load(
            Facts seen, String cluster, String stateStore, ContentReader contents) {
        List<String> clusters = List.of(cluster);
        return complete(withAllOf(clusters, seen), clusters, stateStore, contents).get(0);
    }

    /**
     * Like {@link #load}, but does not list all snapshots of healthy clusters. A fleet has tens of
     * thousands.
     */
    public List<ClusterState> loadFleet(
            Facts seen, List<String> clusters, String stateStore, ContentReader contents) {
        List<String> unhealthy = unhealthy(seen, clusters);
        List<ClusterState> states =
                complete(withAllOf(unhealthy, seen), clusters, stateStore, contents);

        // The optional reads may reveal problems that the tags do not show.
        List<String> revealed = new ArrayList<>();
        for (ClusterState state : states) {
            if (!unhealthy.contains(state.cluster())
                    && !isHealthy(state.index(), state.cluster())) {
                revealed.add(state.cluster());
            }
        }
        if (revealed.isEmpty()) {
            return states;
        }
        Clusters index = new Clusters(withAllOf(revealed, states.get(0).facts()));
        return states.stream().map(state -> new ClusterState(index, state.store())).toList();
    }

    /** Adds a state store that became known only after loading. */
    public ClusterState withStore(ClusterState state, String stateStore) {
        return withStores(state.index(), List.of(state.cluster()), stateStore).get(0);
    }

    /** Adds the optional reads to facts that have all nodes and snapshots of these clusters. */
    public List<ClusterState> complete(
            Facts listed, List<String> clusters, String stateStore, ContentReader contents) {
        LeftBehind.warnings(listed, clusters).forEach(report::add);
        Facts facts = withVolumeAndKeyStates(listed, clusters);
        facts = contents.withContents(facts, clusters, scope.etcds(), session.search());
        return withStores(new Clusters(facts), clusters, stateStore);
    }

    private List<ClusterState> withStores(Clusters index, List<String> clusters, String url) {
        List<ClusterState> states = new ArrayList<>();
        try (StateStoreReader reader = new StateStoreReader(session.connection(), url)) {
            for (String cluster : clusters) {
                Set<String> etcds = new LinkedHashSet<>(QuorumJudgement.etcds(index, cluster));
                etcds.addAll(scope.etcds());
                StoreContents store = reader.read(cluster, etcds);
                // Only the spec names an etcd cluster of which no volume or snapshot is left.
                if (etcds.addAll(store.spec().members().keySet())) {
                    store = reader.read(cluster, etcds);
                }
                // The spec also tells which of those that only snapshots name were removed.
                Set<String> current = new TreeSet<>(scope.etcds());
                current.addAll(QuorumJudgement.etcds(store.addTo(index), cluster));
                states.add(new ClusterState(index, store.only(current)));
            }
        }
        return states;
    }

    /**
     * Adds failed and impaired volumes, stuck attachments and unusable KMS keys. A failed call only
     * adds a note to the report.
     */
    private Facts withVolumeAndKeyStates(Facts facts, List<String> clusters) {
        Clusters index = new Clusters(facts);
        KeyStates keys = new KeyStates(session.connection());
        Set<String> used = new TreeSet<>();
        for (String cluster : clusters) {
            index.volumes(cluster).forEach(volume -> used.add(volume.kmsKey()));
        }
        Supplier<Map<String, String>> unusable = Connection.beside(() -> keys.unusable(used));
        Map<String, String> troubles = new HashMap<>();
        Facts known = withNamedFailures(index, clusters);
        if (used.isEmpty()) {
            return known; // A region with only copies has no volume to ask about.
        }
        try {
            for (ClusterSearch.Impairment impaired : session.search().impaired()) {
                known = known.withSign(impaired.volume(), impaired.sign());
            }
        } catch (AwsFailure failure) {
            noteUnknown("", failure.getMessage(), "ec2:DescribeVolumeStatus");
        }
        for (String cluster : clusters) {
            index.volumes(cluster).stream()
                    .filter(volume ->
                            volume.isAttachingSince(report.startedAt().minus(LONGEST_ATTACHMENT)))
                    .forEach(volume -> troubles.put(volume.id(), Volume.ATTACHING));
        }
        troubles.putAll(unusable.get());
        keys.untold().forEach(this::noteUnreadKey);
        return known.withTroubles(troubles);
    }

    /** A mistyped id must not leave the failed volume among the survivors. */
    private Facts withNamedFailures(Clusters index, List<String> clusters) {
        Facts known = index.facts();
        for (String id : commands.failedVolumes()) {
            Optional<Volume> volume = known.volume(id);
            if (volume.isEmpty()
                    || clusters.stream().noneMatch(c -> index.isHome(volume.get(), c))) {
                throw new Foreseen(
                        Outcome.REFUSED,
                        ProblemCode.VOLUME_UNSEEN,
                        id
                                + " after --failed is not an etcd volume of "
                                + String.join(" or ", clusters),
                        commands.verifyWithoutFailed(clusters.get(0)));
            }
            known = known.withSign(id, VolumeHealth.NAMED);
        }
        return known;
    }

    /** Adds all nodes and snapshots of unhealthy clusters, without any optional read. */
    public Facts withRecords(Facts facts, List<String> clusters) {
        return withAllOf(unhealthy(facts, clusters), facts);
    }

    private Facts withAllOf(List<String> clusters, Facts facts) {
        return clusters.isEmpty() ? facts : session.search().withAllOf(clusters, facts);
    }

    private List<String> unhealthy(Facts facts, List<String> clusters) {
        Clusters index = new Clusters(facts);
        return clusters.stream().filter(cluster -> !isHealthy(index, cluster)).toList();
    }

    /** A cluster without events is unhealthy, because only snapshots may be left of events. */
    public boolean isHealthy(Clusters index, String cluster) {
        List<EtcdCluster> etcds =
                QuorumJudgement.judge(index, cluster, scope.generation(), Set.of());
        boolean hasEvents = etcds.stream().anyMatch(etcd -> etcd.etcd().equals("events"));
        return hasEvents && etcds.stream().allMatch(etcd -> etcd.isAtHome(index.facts()));
    }

    /** Fails if the local clock is behind, because the age of a snapshot set depends on it. */
    public void checkClock(List<Snapshot> snapshots, Instant now) {
        for (Snapshot snapshot : snapshots) {
            if (snapshot.startAt().isAfter(now.plus(MAX_CLOCK_SKEW))) {
                String what =
                        "cannot determine the age of " + snapshot.id() + ": it was started at ";
                what += snapshot.startAt() + ", but the local clock shows " + now;
                throw new Foreseen(Outcome.UNKNOWN, ProblemCode.CLOCK_BEHIND, what, "date --utc");
            }
        }
    }

    /** The keys that EC2 cannot use. Those of the cluster's volumes are already in the facts. */
    public Map<String, String> unusableKeys(Collection<String> keys, Facts facts, String cluster) {
        Set<String> unchecked = new TreeSet<>(keys);
        new Clusters(facts).volumes(cluster).forEach(v -> unchecked.remove(v.kmsKey()));
        Map<String, String> unusable = new KeyStates(session.connection()).unusable(unchecked);
        unusable.putAll(facts.troubles());
        return unusable;
    }

    /** The AMIs by snapshot id. Optional, because EC2 itself refuses to delete such a snapshot. */
    public Map<String, String> imagesOf(Collection<Snapshot> snapshots) {
        try {
            return session.queries().imagesOf(snapshots.stream().map(Snapshot::id).toList());
        } catch (AwsFailure failure) {
            noteUnknown("", failure.getMessage(), "ec2:DescribeImages");
            return Map.of();
        }
    }

    public void noteUnreadKey(String key, String errorCode) {
        String why = "cannot describe KMS key " + key + ": " + errorCode;
        noteUnknown(key, why, "kms:DescribeKey in your role and in the key policy");
    }

    /**
     * Notes that AWS did not return a detail. That fails only a check.
     *
     * @param why names AWS's error code
     * @param permission what the read needs
     */
    public void noteUnknown(String resource, String why, String permission) {
        String hint = AwsFailure.namesDenial(why) ? "allow " + permission : "run the command again";
        report.add(Problem.note(ProblemCode.UNTOLD, resource, why, hint));
    }

    /** Checks one cluster and reports the problems with its volumes. */
    public List<EtcdCluster> judge(Facts facts, String cluster) {
        return judge(new Clusters(facts), cluster);
    }

    /** Takes an index, so that a run over many clusters builds it only once. */
    public List<EtcdCluster> judge(Clusters index, String cluster) {
        List<EtcdCluster> statuses =
                QuorumJudgement.judge(index, cluster, scope.generation(), scope.etcds());
        Map<String, List<Problem>> findings = Findings.of(statuses, scope.etcds(), index.facts());
        for (String etcd : findings.keySet()) {
            report.about(cluster, etcd, () -> findings.get(etcd).forEach(this::addInThisRegion));
        }
        report.about(cluster, "", () -> IgnoredValues.inTags(index, cluster).forEach(report::add));
        report.status().add(statuses);
        if (index.volumes(cluster).isEmpty() && index.facts().nodes(cluster).isEmpty()) {
            report.status().addDeleted(cluster);
        }
        return statuses;
    }

    /** A hint that ends in a command for the tags of snapshots must work where it is pasted. */
    private void addInThisRegion(Problem finding) {
        boolean isCommand = finding.hint().matches(".*: aws ec2 \\w+-tags .*");
        report.add(isCommand ? finding.withHint(finding.hint() + commands.awsOptions()) : finding);
    }
}
