package scripts.tags;

import account.Instance;

import change.PlanResult;

import cluster.CommandWords;
import cluster.Facts;
import cluster.PlannedChange;

import command.Context;

import report.Problem;
import report.Report;

import restore.Proposal;
import restore.TagFixes;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Plans the repair of a cluster's discovery tags, and reports its evidence and how to undo it. */
public final class TagRepair {
    private final Context ops;
    private final Report report;
    private final String cluster;
    private final Facts facts;
    private final TagFixes fixes;

    /**
     * @param byHand the only volume to repair, with the member that the operator has named
     */
    public TagRepair(Context ops, Facts facts, Optional<TagFixes.ByHand> byHand) {
        this.ops = ops;
        this.facts = facts;
        report = ops.report();
        cluster = ops.namedCluster();
        fixes = TagFixes.of(facts, cluster, ops.scope().generation(), ops.scope().etcds(), byHand);
    }

    /** Reports the counts too. */
    public Proposal propose() {
        report.count("volumes_read", facts.volumes().size());
        report.count("volumes_to_fix", fixes.fixes().size());
        report.count("refusals", fixes.proposal().refusals().size());
        DuplicateChoices choices = new DuplicateChoices(ops, facts, cluster, fixes);
        Proposal proposal = fixes.proposal();
        return proposal.withRefusals(proposal.refusals().stream().map(choices::addTo).toList());
    }

    public Proposal proposeAgain(Facts now) {
        return fixes.at(now).proposal();
    }

    public void reportEvidenceAndUndo(PlanResult result) {
        if (!fixes.proposal().refusals().isEmpty()) {
            return;
        }
        fixes.revealedWarnings().forEach(report::add);
        fixes.deferred().forEach(report::add);
        fixes.fixes().forEach(this::reportEvidence);
        List<PlannedChange> done = result.done();
        if (!done.isEmpty()) {
            report.next(ops.commands().verify(cluster));
        }
        for (int n = done.size() - 1; n >= 0; n--) {
            reportUndo(done.get(n));
        }
    }

    private void reportEvidence(TagFixes.Fix fix) {
        String id = fix.volume().id();
        report.add(Problem.note(ProblemCode.EVIDENCE, id, fix.evidence(), ""));
        Optional<String> node = facts.holderOf(fix.volume()).map(Instance::id);
        if (node.isPresent()) {
            String summary =
                    "the volume is attached to %s, which reads the new tags when its etcd-manager next starts"
                            .formatted(node.get());
            report.add(Problem.note(ProblemCode.IN_USE_UNTIL_RESTART, id, summary, ""));
        }
    }

    /** It uses the AWS CLI, because whoever needs it may no longer trust etcd-ops. */
    private void reportUndo(PlannedChange change) {
        Map<String, String> added = new TreeMap<>(change.after());
        added.keySet().removeAll(change.before().keySet());
        reportUndo("delete-tags", change.resource(), added);
        reportUndo("create-tags", change.resource(), change.before());
    }

    /** The tags are JSON, because a comma would end a value in the AWS CLI's shorthand. */
    private void reportUndo(String call, String volume, Map<String, String> tags) {
        if (tags.isEmpty()) {
            return;
        }
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        new TreeMap<>(tags)
                .forEach((key, value) -> json.addObject().put("Key", key).put("Value", value));
        String command =
                "aws ec2 %s --resources %s --tags %s"
                        .formatted(
                                call,
                                CommandWords.quoted(volume),
                                CommandWords.quoted(json.toString()));
        report.undo(command + ops.commands().awsOptions());
    }
}
