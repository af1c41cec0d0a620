package scripts.recovery.run;

import scripts.recovery.state.Cause;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberHealth;
import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.util.List;

/**
 * A wait for a quorum of members that keep their ids has failed.
 *
 * @param survivors the members whose data the quorum was to have
 * @param voters the nodes that were awaited
 */
record FailedElection(String etcd, List<String> survivors, List<String> voters, Halt failure) {
    /** Whether nothing outside the data explains it, so that a switch may succeed. */
    boolean callsForSwitch(Watch seen) {
        if (failure.code() != ProblemCode.STEP_FAILED) {
            return false;
        }
        Observation now = seen.look();
        List<String> reached = now.reachable().stream().map(Node::id).toList();
        return !now.serves(etcd)
                && reached.containsAll(voters)
                && Causes.in(now).of(etcd).stream().allMatch(each -> isOfData(each, now));
    }

    private boolean isOfData(MemberHealth.Finding found, Observation now) {
        if (found.cause() == Cause.UNKNOWN) {
            NodeMember member = now.node(found.node()).orElseThrow().member(etcd);
            return member.runs() && !member.hasExited();
        }
        return !survivors.contains(found.member())
                && (found.cause() == Cause.DAMAGED || found.cause() == Cause.REMOVED);
    }
}
