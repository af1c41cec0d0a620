package steps;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Holdings;
import cluster.QuorumJudgement;

import report.Problem;

import restore.Proposal;
import restore.Proposals;

import sets.SnapshotSet;
import sets.SnapshotSets;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A cluster as it is now, and what the commands would say to it. */
final class Situation {
    private final QuorumJudgement judgement;
    private final Facts facts;
    private final Set<String> selected;
    private final List<SnapshotSet> sets;
    private final Proposals.Options options;
    private final Proposals proposals;
    private final Readings readings;

    /** Why the commands that were considered would refuse, by etcd cluster. */
    private final Map<String, List<Problem>> refusals = new HashMap<>();

    Situation(
            QuorumJudgement judgement,
            Set<String> selected,
            Proposals.Options options,
            boolean isInspected) {
        this.judgement = judgement;
        this.selected = selected;
        this.options = options;
        facts = judgement.ledger().facts();
        sets = SnapshotSets.withOtherTools(cluster(), facts, Optional.empty());
        proposals = new Proposals(judgement, sets, options);
        readings = new Readings(judgement, isInspected);
    }

    QuorumJudgement judgement() {
        return judgement;
    }

    Holdings holdings() {
        return judgement.ledger().holdings();
    }

    Set<String> selected() {
        return selected;
    }

    Proposals proposals() {
        return proposals;
    }

    Readings readings() {
        return readings;
    }

    /** The operator is not asked something that the data may answer. */
    Step decision(EtcdCluster etcd) {
        Step.Read decision = decisions(etcd).first();
        return decision.section().kind() == Section.Kind.ABOUT_DATA
                ? readings.stepFor(etcd).orElse(decision)
                : decision;
    }

    Decisions decisions(EtcdCluster etcd) {
        return new Decisions(facts, etcd, refusalsOf(etcd));
    }

    List<Problem> refusalsOf(EtcdCluster etcd) {
        return refusals.computeIfAbsent(etcd.etcd(), any -> new ArrayList<>());
    }

    /** Empty if the command would refuse, or has nothing to change. */
    Optional<Step> command(EtcdCluster etcd, Proposal proposal, String does) {
        refusalsOf(etcd).addAll(proposal.refusals());
        List<String> words = new ArrayList<>(proposal.words());
        if (!facts.contents().isEmpty()) {
            words.add("--inspect");
        }
        return proposal.wouldChange()
                ? Optional.of(new Step.Command(words, does))
                : Optional.empty();
    }

    /** What a command proposes once its runbook has stopped the etcd that blocks it. */
    Proposal onceStopped(Function<Facts, Proposal> command) {
        Proposal now = command.apply(facts);
        return StopFirst.of(now, command)
                .filter(stop -> !stop.stopsQuorum())
                .map(StopFirst::afterwards)
                .orElse(now);
    }

    Proposals proposalsAt(Facts other) {
        return new Proposals(judgement.at(other), sets, options);
    }

    String cluster() {
        return judgement.ledger().cluster();
    }
}
