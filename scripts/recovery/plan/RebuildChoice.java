package scripts.recovery.plan;

import cluster.ProblemCode;

import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import steps.PlanningState;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes the choice for each etcd cluster: the recovery point that the operator named, what an
 * earlier run began, or else what its state calls for.
 *
 * @param usual the steps on volumes, if nothing were done on the nodes
 */
record RebuildChoice(
        RebuildSources sources,
        Observation now,
        PlanningState planning,
        Strategy usual,
        BegunRebuilds begun) {
    /** Throws if the recovery point that the operator named cannot be restored. */
    List<Choice> choose(GoBacks goBacks) throws Halt {
        Request request = goBacks.request();
        Optional<String> target = request.target();
        boolean offersNew =
                request.offersRebuilds()
                        || !now.record().confirmation().rebuilds().isEmpty()
                        || now.record().etcds().stream()
                                .anyMatch(
                                        etcd ->
                                                etcd.failedRejoin().isPresent()
                                                        || etcd.hasFailedVolume());
        List<Choice> choices = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            Optional<Rebuild> continued = begun.continued(etcd);
            Optional<Rebuild> named = goBacks.named(now.etcd(etcd), continued);
            if (named.isPresent()) {
                choices.add(Choice.of(named.get()));
            } else if (continued.isPresent()) {
                choices.add(continuing(continued.get()));
            } else {
                choices.add(afresh(etcd, offersNew, goBacks));
            }
        }
        List<Rebuild> all = new ArrayList<>(now.record().finishedRebuilds());
        choices.forEach(choice -> choice.rebuild().ifPresent(all::add));
        if (target.isPresent() && all.stream().noneMatch(rebuild -> rebuild.isTo(target))) {
            String unread = now.stores().isEmpty() ? " The state store could not be read." : "";
            throw new Halt(
                    ProblemCode.NO_SNAPSHOT,
                    "No snapshot set or S3 backup named " + target.get() + " was found." + unread);
        }
        // All etcd clusters share their nodes, so one list of steps launches and completes them.
        if (choices.stream().anyMatch(Choice::isOnNodes)) {
            choices.replaceAll(
                    choice ->
                            !choice.isOnNodes() && onlyLacksMembers(choice)
                                    ? Choice.onNodes(choice.etcd())
                                    : choice);
        }
        return choices;
    }

    private boolean onlyLacksMembers(Choice choice) {
        String etcd = choice.etcd();
        return choice.refusal().isEmpty()
                && now.serves(etcd)
                && isClear(etcd)
                && !usual.restoresQuorum(etcd)
                && now.record().of(etcd).restored().isEmpty();
    }

    private boolean isClear(String etcd) {
        return now.isEveryMemberKnown() && MemberDisk.doubt(now.etcd(etcd)).isEmpty();
    }

    private Choice afresh(String etcd, boolean offersNew, GoBacks goBacks) throws Halt {
        DataDoubts doubts = new DataDoubts(sources, now);
        // The data that the operator has just chosen is not replaced again in the same run.
        Optional<Choice> ofDoubt =
                goBacks.hasJustFinished(etcd)
                        ? Optional.empty()
                        : doubts.choice(
                                etcd, isClear(etcd), goBacks.request().target().isPresent());
        if (ofDoubt.isPresent()) {
            return ofDoubt.get();
        }
        Choice choice = fromState(etcd, offersNew);
        return choice.lacksCopy() ? doubts.lastResort(etcd).orElse(choice) : choice;
    }

    private Choice fromState(String etcd, boolean offersNew) throws Halt {
        if (!isClear(etcd)) {
            return Choice.onVolumes(etcd);
        }
        if (now.serves(etcd)) {
            return RepairChoice.of(etcd, now, usual, offersNew);
        }
        return offersNew
                ? new QuorumChoice(sources, now, planning, etcd).choose()
                : Choice.onVolumes(etcd);
    }

    private Choice continuing(Rebuild rebuild) throws Halt {
        boolean isOpen = rebuild.origin() == Origin.SURVIVORS && !rebuild.hasNewMember(now);
        return isOpen
                ? new QuorumChoice(sources, now, planning, rebuild.etcd()).continuing(rebuild)
                : Choice.of(rebuild);
    }
}
