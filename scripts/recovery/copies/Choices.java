package scripts.recovery.copies;

import scripts.recovery.state.Commits;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Members;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Survivors;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/** Decides which data an etcd cluster gets. Read it from the top. */
public record Choices(RebuildSources sources, Observation now, Request request) {
    /**
     * @param owesBump whether clients have seen higher revisions than the members have
     */
    public Choice of(String etcd, boolean owesBump) throws Halt {
        GoBacks goBacks = new GoBacks(sources, now, request);
        Optional<Rebuild> begun = now.record().of(etcd).begun().filter(new Undo(now)::isContinued);
        Optional<Rebuild> given = goBacks.named(now.etcd(etcd), begun).or(() -> begun);
        if (given.isPresent()) {
            return Choice.of(given.get());
        }
        Members members = new Members(etcd, now);
        DataDoubts doubts = new DataDoubts(sources, now);
        // The data that the operator has just chosen is not replaced again in the same run.
        Optional<Choice> ofDoubt =
                goBacks.hasJustFinished(etcd)
                        ? Optional.empty()
                        : doubts.choice(etcd, members.areKnown(), request.target().isPresent());
        if (ofDoubt.isPresent()) {
            return ofDoubt.get();
        }
        if (!members.areKnown()) {
            return withUnknownMembers(members);
        }
        if (now.serves(etcd)) {
            return withQuorum(etcd, owesBump);
        }
        if (now.disks(etcd).stream().anyMatch(disk -> disk.is(Kind.LEFTOVERS))) {
            return Choice.unchanged(etcd); // etcd-manager is replacing the data itself.
        }
        if (!members.canElect()) {
            Choice choice = bestCopy(etcd).choice();
            return choice.lacksCopy() ? doubts.lastResort(etcd).orElse(choice) : choice;
        }
        return members.haveCauseOutsideData() ? keeping(etcd) : comparing(etcd, owesBump);
    }

    /** An etcd cluster that is in use holds up no other. Its question comes at the end. */
    private Choice withUnknownMembers(Members members) throws Halt {
        String etcd = members.etcd();
        boolean isInUse = now.serves(etcd) && (!etcd.equals(Reset.ETCD) || now.runsApiOnQuorum());
        Choice none = Choice.unchanged(etcd);
        boolean startsByRemount =
                now.isEveryMemberKnown()
                        && !now.serves(etcd)
                        && now.record().of(etcd).hasFailedVolume()
                        && now.etcd(etcd).members().stream()
                                .anyMatch(each -> each.claims().size() > 1);
        if (startsByRemount) {
            return none.keepingMembers(
                    bestCopy(etcd).ranking()); // Only its data can show which is the spare.
        }
        return members.question().filter(_ -> !isInUse).map(none::refused).orElse(none);
    }

    private Choice withQuorum(String etcd, boolean owesBump) throws Halt {
        if (now.disks(etcd, disk -> !disk.is(Kind.MISSING)).size()
                < now.commits(etcd).votesNeeded()) {
            return Choice.unchanged(etcd)
                    .refused(
                            ProblemCode.QUORUM_ANSWERS,
                            etcd
                                    + " has a leader, but too few volumes for one. Does it have the data that you expect?");
        }
        // A quorum commits whatever data its members have, however stale. A new node brings an API
        // server, so that proves nothing until this recovery has accepted the data.
        EtcdRecord record = now.record().of(etcd);
        boolean isUnproved =
                etcd.equals(Reset.ETCD)
                        && !record.hasNewIds()
                        && (!now.runsApiOnQuorum() || !record.floor().isEmpty());
        return isUnproved || owesBump ? comparing(etcd, owesBump) : keeping(etcd);
    }

    /** For members that can elect a leader. They keep their data if no other copy is better. */
    private Choice comparing(String etcd, boolean owesBump) throws Halt {
        Ranking ranking = bestCopy(etcd).ranking();
        List<MemberDisk> intact =
                Survivors.voters(etcd, now).stream()
                        .filter(disk -> !ranking.showsDamage(disk))
                        .toList();
        if (ranking.prefersOtherThanMembers()
                || !now.serves(etcd) && !now.commits(etcd).canElect(intact)) {
            return bestCopy(etcd).choice();
        }
        if (owesBump
                && sources.readings()
                        .restoreSupport(etcd, now.versions(etcd).current(), now)
                        .mayBump()) {
            // The data is intact, so a switch that cannot be made keeps no API down.
            Choice bumped = bestCopy(etcd).choice();
            if (bumped.refusal().isEmpty()) {
                return bumped;
            }
        }
        return keeping(etcd).keepingMembers(ranking);
    }

    /** The quorum keeps its data. It gets room to write, and then its other members. */
    private Choice keeping(String etcd) {
        Commits commits = now.commits(etcd);
        Members members = new Members(etcd, now);
        if (commits.isQuorumSeen() && commits.isOverQuota()) {
            return Choice.of(Rebuild.keepingData(etcd, Origin.COMPACTION, List.of()));
        }
        List<String> unfit = MemberDisk.names(members.replaceable());
        if (!unfit.isEmpty() && (commits.isQuorumSeen() || members.areToBeStarted())) {
            return Choice.of(Rebuild.keepingData(etcd, Origin.QUORUM, unfit));
        }
        if (commits.isQuorumSeen() && commits.isCorrupt() && members.haveAllAgreed()) {
            return Choice.of(Rebuild.keepingData(etcd, Origin.AGREEMENT, List.of()));
        }
        return Choice.unchanged(etcd);
    }

    private BestCopy bestCopy(String etcd) {
        return new BestCopy(sources, now, etcd);
    }
}
