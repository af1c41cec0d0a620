package scripts.recovery.copies;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint.DataLoss;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/**
 * The data that one etcd cluster gets.
 *
 * @param rebuild empty if its members keep their data as it is
 * @param selection empty if no copies had to be compared
 */
public record Choice(
        String etcd,
        Optional<Rebuild> rebuild,
        Optional<Selection> selection,
        Optional<Halt> refusal) {
    static Choice unchanged(String etcd) {
        return new Choice(etcd, Optional.empty(), Optional.empty(), Optional.empty());
    }

    static Choice of(Rebuild rebuild) {
        return new Choice(rebuild.etcd(), Optional.of(rebuild), Optional.empty(), Optional.empty());
    }

    static Choice withoutCopy(Ranking ranking) {
        String name = ranking.etcd();
        Choice none = unchanged(name).after(new Selection(ranking, Optional.empty()));
        if (!ranking.choices().isEmpty()) {
            return none.refused(
                    ProblemCode.HISTORIES_DIFFER,
                    "No copy of "
                            + name
                            + " is known to have all writes, or to have been written last. Choose one with --to.");
        }
        List<String> flaws =
                ranking.copies().stream()
                        .map(copy -> "The " + copy.description() + " is unusable. " + copy.flaw())
                        .limit(3)
                        .toList();
        return flaws.isEmpty()
                ? none.refused(ProblemCode.DECISION_NEEDED, "No copy of " + name + " was found.")
                : none.refused(ProblemCode.CHECK_FAILED, String.join(" ", flaws));
    }

    Choice after(Selection compared) {
        return new Choice(etcd, rebuild, Optional.of(compared), refusal);
    }

    /** The members keep their own data, whatever else the ranking has. */
    Choice keepingMembers(Ranking ranking) {
        Optional<DataCopy> newest = ranking.newestSurvivor();
        return newest.isEmpty() ? this : after(new Selection(ranking, newest));
    }

    /** With the data loss that the audit has found. */
    public Choice withLossOf(CopyList list) {
        boolean leavesWrites =
                selection.stream()
                        .flatMap(found -> found.ranking().copies().stream())
                        .map(DataCopy::name)
                        .anyMatch(list.only(List.of(etcd))::isAhead);
        Optional<Rebuild> worse =
                rebuild.filter(each -> leavesWrites && !each.keepsData())
                        .filter(each -> each.loss().compareTo(DataLoss.POSSIBLE) < 0)
                        .map(each -> each.with(DataLoss.POSSIBLE));
        return new Choice(etcd, worse.or(() -> rebuild), selection, refusal);
    }

    Choice refused(ProblemCode code, String why) {
        return refused(new Halt(code, why));
    }

    Choice refused(Halt why) {
        return new Choice(etcd, rebuild, selection, Optional.of(why));
    }

    /** Whether copies were compared, and none can be used or chosen. */
    boolean lacksCopy() {
        return selection
                .filter(found -> found.used().isEmpty() && found.ranking().choices().isEmpty())
                .isPresent();
    }

    /** Plans nothing, and keeps the copies if none of them could be used. */
    public Choice postponed() {
        return new Choice(
                etcd, Optional.empty(), selection.filter(found -> found.used().isEmpty()), refusal);
    }
}
