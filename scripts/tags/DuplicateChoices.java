package scripts.tags;

import cluster.Facts;

import command.Context;

import report.Problem;

import restore.Proposal;
import restore.Proposals;
import restore.TagFixes;

import tags.Membership;
import tags.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The commands that choose between two volumes of one member. They lack --yes, so pasting all of
 * them chooses nothing.
 */
record DuplicateChoices(Context ops, Facts facts, String cluster, TagFixes fixes) {
    /**
     * Both volumes get the same hint, so that the table asks once. Other refusals stay as they are.
     */
    Problem addTo(Problem refusal) {
        String volume = refusal.resource();
        Optional<Membership> member = fixes.contestedMember(volume);
        if (member.isEmpty() || !refusal.is(Reason.Code.DUPLICATE_MEMBER)) {
            return refusal;
        }
        String choices =
                fixes.refusals().stream()
                        .map(Problem::resource)
                        .distinct()
                        .filter(each -> fixes.contestedMember(each).equals(member))
                        .map(each -> choices(each, member.get()))
                        .collect(Collectors.joining());
        return Problem.error(
                Reason.Code.DUPLICATE_MEMBER, volume, refusal.summary(), refusal.hint() + choices);
    }

    private String choices(String volume, Membership member) {
        TagFixes.ByHand named = new TagFixes.ByHand(volume, member.etcd(), member.member());
        TagFixes use =
                TagFixes.of(
                        facts,
                        cluster,
                        ops.scope().generation(),
                        Set.of(named.etcd()),
                        Optional.of(named));
        Proposal retire = new Proposals(facts, cluster, List.of()).ofSpare(volume);
        String toUse = "To use " + volume + ", losing any later writes on the other volume";
        String toRetire =
                "To use the other volume, retire " + volume + " before you re-run fix-tags";
        return choice(toUse, use.proposal()) + choice(toRetire, retire);
    }

    /** Empty if the command would be refused. */
    private String choice(String purpose, Proposal proposal) {
        List<String> words = new ArrayList<>(proposal.words());
        if (ops.invocation().has("--inspect")) {
            words.add("--inspect");
        }
        return proposal.wouldChange()
                ? ". " + purpose + ": " + ops.commands().withStore(words)
                : "";
    }
}
