package scripts.recovery.plan;

import scripts.recovery.state.Causes;
import scripts.recovery.state.Commits;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.ExpectedData;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.UnusableCopy;

import steps.PlanningState;

import tags.ProblemCode;
import tags.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides how each etcd cluster is recovered. Read it from the top. {@code now} is the state after
 * the steps of {@link VolumeRepairs}.
 *
 * @param usual the steps on volumes, if nothing were done on the nodes
 */
record Decision(
        RebuildSources sources,
        Observation now,
        PlanningState planning,
        Strategy usual,
        BegunRebuilds begun,
        GoBacks goBacks) {
    /** Throws if the recovery point that the operator named cannot be restored. */
    List<Choice> choices() throws Halt {
        List<Choice> choices = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            choices.add(choose(etcd));
        }
        checkTargetIsUsed(choices);
        // All etcd clusters share their nodes, so one list of steps launches and completes them.
        if (choices.stream().anyMatch(Choice::isOnNodes)) {
            choices.replaceAll(choice -> onlyLacksMembers(choice) ? choice.toNodes() : choice);
        }
        return choices;
    }

    private Choice choose(String etcd) throws Halt {
        Optional<Rebuild> continued = begun.continued(etcd);
        Optional<Rebuild> named = goBacks.named(now.etcd(etcd), continued);
        if (named.isPresent()) {
            return Choice.of(named.get());
        }
        if (continued.isPresent()) {
            return Choice.of(continued.get());
        }
        DataDoubts doubts = new DataDoubts(sources, now);
        // The data that the operator has just chosen is not replaced again in the same run.
        if (!goBacks.hasJustFinished(etcd)) {
            Optional<Choice> ofDoubt = doubts.choice(etcd, isClear(etcd), target().isPresent());
            if (ofDoubt.isPresent()) {
                return ofDoubt.get();
            }
        }
        if (!isClear(etcd)) {
            return clearingUp(etcd);
        }
        if (now.commits(etcd).hasQuorum()) {
            return isUnproved(etcd)
                    ? comparingQuorum(etcd)
                    : restoringExpected(etcd).orElseGet(() -> keepingQuorum(etcd));
        }
        Choice choice = regainingQuorum(etcd);
        return choice.lacksCopy() ? doubts.lastResort(etcd).orElse(choice) : choice;
    }

    /** A remount starts a member before its spare volume is retired, so it is compared now. */
    private Choice clearingUp(String etcd) throws Halt {
        boolean startsByRemount =
                now.isEveryMemberKnown()
                        && record(etcd).hasFailedVolume()
                        && !now.commits(etcd).hasQuorum()
                        && now.etcd(etcd).members().stream()
                                .anyMatch(each -> each.claims().size() > 1);
        Choice choice = Choice.onVolumes(etcd);
        return startsByRemount ? choice.keepingMembers(methods(etcd).ranking()) : choice;
    }

    /**
     * Whether somebody else has started this quorum, and no API server runs on it. It commits
     * whatever data its members have, however stale.
     */
    private boolean isUnproved(String etcd) {
        return etcd.equals(Reset.ETCD)
                && !now.runsApiOnQuorum()
                && !now.isApiHeld()
                && !record(etcd).hasChanged();
    }

    private Choice comparingQuorum(String etcd) throws Halt {
        Ranking ranking = methods(etcd).ranking();
        return ranking.prefersOtherThanMembers()
                ? methods(etcd).bySwitch()
                : keepingQuorum(etcd).keepingMembers(ranking);
    }

    /** A quorum that no API server has used yet gives way to the newer copy that was expected. */
    private Optional<Choice> restoringExpected(String etcd) throws Halt {
        Optional<ExpectedData> missed =
                Expectations.missed(etcd, now)
                        .filter(data ->
                                data.isBackup()
                                        || Optional.ofNullable(
                                                        now.facts().snapshots().get(data.name()))
                                                .filter(record(etcd)::isOfFailedVolume)
                                                .isPresent());
        boolean isUnused = now.isApiHeld();
        boolean hasAcceptedLoss =
                Expectations.listed(etcd, now, false)
                        .filter(copy -> Consent.isRecorded(copy, now))
                        .isPresent();
        if (missed.isEmpty() || !etcd.equals(Reset.ETCD) || !isUnused || hasAcceptedLoss) {
            return Optional.empty();
        }
        Optional<Rebuild> restore = goBacks.find(etcd, missed.get().name());
        try {
            if (restore.isPresent()) {
                new RebuildChecks(sources, now).checkBackup(restore.get());
            }
            return restore.map(Choice::of);
        } catch (UnusableCopy unusable) {
            return Optional.empty(); // The list of copies names it.
        }
    }

    /** The quorum keeps its data. It gets room to write, and then its other members. */
    private Choice keepingQuorum(String etcd) {
        Commits commits = now.commits(etcd);
        EtcdRecord record = record(etcd);
        boolean hasShrunk = commits.votesNeeded() < now.etcd(etcd).quorum();
        // The snapshots from before a remount do not show the members that have joined it since.
        boolean isUnknownToEc2 = record.hasNewQuorum() || now.servesAfterRemount(etcd) || hasShrunk;
        if (usual.restoresQuorum(etcd) && !isUnknownToEc2) {
            return Choice.onVolumes(etcd); // EtcdGuard asks whether this quorum has the right data.
        }
        if (commits.isQuorumSeen()) {
            if (commits.isOverQuota()) {
                return Choice.of(Rebuild.keepingData(etcd, Origin.COMPACTION, List.of()));
            }
            if (!now.unfit(etcd).isEmpty()) {
                return replacingUnfit(etcd);
            }
            if (commits.isCorrupt() && haveAllAgreed(etcd)) {
                return Choice.of(Rebuild.keepingData(etcd, Origin.AGREEMENT, List.of()));
            }
        }
        boolean needsNodes =
                isUnknownToEc2
                        || record.hasFailedVolume()
                        || hasLostSeveral(etcd)
                        || !now.placement(etcd).leftOut().isEmpty();
        return needsNodes ? Choice.onNodes(etcd) : Choice.onVolumes(etcd);
    }

    /** A single member has nothing to be compared with. */
    private boolean haveAllAgreed(String etcd) {
        return now.disks(etcd).size() > 1
                && now.hasAllMembers(etcd)
                && !now.lacksComparison(etcd)
                && now.dispute(etcd).isEmpty();
    }

    /** The members start as they are if they can, and if no other copy has later writes. */
    private Choice regainingQuorum(String etcd) throws Halt {
        if (now.disks(etcd).stream().anyMatch(disk -> disk.is(Kind.LEFTOVERS))) {
            return Choice.onVolumes(etcd);
        }
        List<MemberDisk> voters = Survivors.voters(etcd, now);
        // Members that have failed to elect a leader are not started a second time.
        if (!now.commits(etcd).canElect(voters) || record(etcd).failedRejoin().isPresent()) {
            return methods(etcd).fromBestCopy();
        }
        if (hasCauseOutsideData(etcd) || isElecting(etcd, voters)) {
            return starting(etcd, voters);
        }
        Ranking ranking = methods(etcd).ranking();
        if (ranking.prefersOtherThanMembers()) {
            return methods(etcd).bySwitch();
        }
        if (!now.commits(etcd)
                .canElect(voters.stream().filter(disk -> !ranking.showsDamage(disk)).toList())) {
            return methods(etcd).fromBestCopy();
        }
        return starting(etcd, voters).keepingMembers(ranking);
    }

    /** Such a member is never replaced, because no other data would start either. */
    private boolean hasCauseOutsideData(String etcd) {
        return Causes.in(now).of(etcd).stream().anyMatch(found -> found.cause().liesOutsideData());
    }

    /** Whether this run has chosen the data already, and has started it or is about to. */
    private boolean isElecting(String etcd, List<MemberDisk> voters) {
        boolean areMounted = voters.stream().allMatch(disk -> disk.node().isPresent());
        return !goBacks.history().steps().isEmpty() && (areMounted || record(etcd).hasChanged());
    }

    /** The steps on volumes know the start order. Those on nodes know what EC2 does not show. */
    private Choice starting(String etcd, List<MemberDisk> voters) {
        int quorum = now.etcd(etcd).quorum();
        boolean isOrderFree =
                voters.size() <= quorum || now.etcd(etcd).startFirst(now.facts()).isEmpty();
        boolean areMounted =
                voters.stream().filter(disk -> disk.node().isPresent()).count() >= quorum;
        boolean isBegun = now.record().isOpen() && now.voters(etcd).size() >= quorum;
        if (!isOrderFree || areMounted && !isBegun) {
            return Choice.onVolumes(etcd);
        }
        return hasFaultUnknownToEc2(etcd) ? replacingUnfit(etcd) : Choice.onVolumes(etcd);
    }

    private boolean hasFaultUnknownToEc2(String etcd) {
        Placement placement = now.placement(etcd);
        boolean lacksNodes = !placement.absent().isEmpty() && !now.nodes().isEmpty();
        // Only its node can tell what is left of data that a snapshot shows as unfit.
        boolean seemsDamaged =
                now.etcd(etcd).members().stream()
                        .anyMatch(each -> each.has(Reason.Code.DATA_UNFIT));
        return seemsDamaged
                || record(etcd).hasFailedVolume()
                || record(etcd).hasNewQuorum()
                || !now.unfit(etcd).isEmpty()
                || !MemberDisk.areOfOneCluster(now.disks(etcd))
                || !placement.leftOut().isEmpty()
                || lacksNodes && record(etcd).restored().isEmpty();
    }

    /** etcd adds no member while another one is down, so none is removed then. */
    private Choice replacingUnfit(String etcd) {
        List<String> unfit = MemberDisk.names(now.unfit(etcd));
        boolean isOneDown =
                !now.placement(etcd).leftOut().isEmpty()
                        || !now.commits(etcd).strangers().isEmpty()
                        || now.nodes().stream().anyMatch(node -> node.member(etcd).cannotStart());
        if (unfit.isEmpty() || isOneDown) {
            return Choice.onNodes(etcd);
        }
        return Choice.of(Rebuild.keepingData(etcd, Origin.QUORUM, unfit));
    }

    /** The steps on volumes remove one empty member at a time, and etcd then refuses to add it. */
    private boolean hasLostSeveral(String etcd) {
        boolean isRestoring =
                usual.restorePoints().stream()
                        .anyMatch(point -> point.etcd().equals(etcd) && point.source().isPresent());
        long lost =
                now.disks(etcd).stream().filter(disk -> disk.is(Kind.MISSING, Kind.EMPTY)).count();
        return !isRestoring && lost > 1;
    }

    private boolean onlyLacksMembers(Choice choice) {
        String etcd = choice.etcd();
        return choice.refusal().isEmpty()
                && now.serves(etcd)
                && isClear(etcd)
                && !usual.restoresQuorum(etcd)
                && record(etcd).restored().isEmpty();
    }

    /** Whether the members and their volumes are known. */
    private boolean isClear(String etcd) {
        return now.isEveryMemberKnown() && MemberDisk.doubt(now.etcd(etcd)).isEmpty();
    }

    private void checkTargetIsUsed(List<Choice> choices) throws Halt {
        List<Rebuild> all = new ArrayList<>(now.record().finishedRebuilds());
        choices.forEach(choice -> choice.rebuild().ifPresent(all::add));
        if (target().isPresent() && all.stream().noneMatch(rebuild -> rebuild.isTo(target()))) {
            String unread = now.stores().isEmpty() ? " The state store could not be read." : "";
            throw new Halt(
                    ProblemCode.NO_SNAPSHOT,
                    "No snapshot set or S3 backup named "
                            + target().get()
                            + " was found."
                            + unread);
        }
    }

    private Optional<String> target() {
        return goBacks.request().target();
    }

    private EtcdRecord record(String etcd) {
        return now.record().of(etcd);
    }

    private Methods methods(String etcd) {
        return new Methods(sources, now, planning, etcd);
    }
}
