package steps;

import account.Trace;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.Holdings.Standing;
import cluster.Verdict;

import restore.InterruptedDiscard;
import restore.PendingSet;
import restore.Proposal;
import restore.RecoveryPoints;
import restore.RestoreRequest.Stage;
import restore.TagFixes;

import tags.EtcdTag;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason.Code;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rows of {@link NextStep} that get the right volumes tagged. */
record VolumeRows(Situation now, Facts facts) {

    /** It comes first, because a restore would give up data that is intact. */
    Optional<Step> stuckAttachment(EtcdCluster etcd) {
        return now.decisions(etcd)
                .volumes(claim -> claim.has(Code.ATTACHMENT_STUCK))
                .map("whether to force-detach %s, which EC2 has not finished attaching"::formatted)
                .map(Section.STUCK_ATTACHMENT::read);
    }

    /** The volumes that it has retired have the newest writes. */
    Optional<Step> unfinishedRestore(EtcdCluster etcd) {
        return new InterruptedDiscard(now.judgement().ledger(), etcd)
                .restore()
                .filter(restore -> !mayHaveServed(restore, etcd))
                .map(restore -> now.proposals().ofRollback(restore, Set.of(etcd.etcd())))
                .flatMap(rollback ->
                        now.command(etcd, rollback, "roll back the unfinished restore"));
    }

    /**
     * Once a rollback has begun, one volume may be all that remains of a quorum that has served.
     */
    private boolean mayHaveServed(String restore, EtcdCluster etcd) {
        List<Trace> created = now.judgement().ledger().restores().createdBy(restore, etcd.etcd());
        long usable =
                created.stream()
                        .map(Trace::volume)
                        .filter(v -> EtcdTag.isOn(v) || v.attachedTo().isPresent())
                        .count();
        return usable >= (created.stream().anyMatch(Trace::isRolledBack) ? 1 : etcd.quorum());
    }

    Optional<Step> suspectVolumes(EtcdCluster etcd) {
        List<Claim> suspects = new SuspectVolumes(facts, etcd).claims();
        if (suspects.isEmpty()) {
            return Optional.empty();
        }
        if (!facts.unread().isEmpty() && suspects.stream().allMatch(Readings::onlyLacksTags)) {
            return wrongTags(etcd).or(() -> now.readings().stepFor(etcd));
        }
        boolean hasRivals =
                suspects.stream()
                        .anyMatch(claim -> now.holdings().of(claim.volume()) == Standing.RIVAL);
        return now.readings()
                .stepFor(etcd)
                .or(() -> hasRivals ? Optional.of(now.decision(etcd)) : Optional.empty());
    }

    Optional<Step> wrongTags(EtcdCluster etcd) {
        String does = "repair the discovery tags";
        return now.command(etcd, now.proposals().ofTags(now.selected(), Optional.empty()), does)
                .or(() ->
                        now.command(
                                etcd,
                                now.proposals().ofTags(Set.of(etcd.etcd()), Optional.empty()),
                                does));
    }

    /** One at a time, the newest data can start first, and a refused volume holds up no other. */
    Optional<Step> oneWrongTag(EtcdCluster etcd) {
        Set<String> one = Set.of(etcd.etcd());
        TagFixes all = now.proposals().fixes(one, Optional.empty());
        // Naming a volume would give up the later snapshot of which that refusal warns.
        Proposal whole = all.proposal();
        if (whole.refusals().isEmpty() || whole.isRefusedFor(ProblemCode.WOULD_WORSEN)) {
            return Optional.empty();
        }
        return all.sound().stream()
                .map(fix -> new TagFixes.ByHand(fix.volume().id(), fix.etcd(), fix.member()))
                .map(named -> now.proposals().ofTags(one, Optional.of(named)))
                .flatMap(fix -> now.command(etcd, fix, "repair the tags of one volume").stream())
                .findFirst();
    }

    /** A node attaches any volume that it discovers in its zone. */
    Optional<Step> spareVolume(EtcdCluster etcd) {
        List<Volume> spares =
                etcd.claimsNotRetired().stream()
                        .filter(claim -> isSpare(etcd, claim))
                        .map(Claim::volume)
                        .sorted(Comparator.comparing(volume -> !volume.isFree()))
                        .toList();
        for (Volume spare : spares) {
            Proposal retire = now.proposals().ofSpare(spare.id());
            if (retire.wouldChange()) {
                return now.command(etcd, retire, "retire a volume that no member needs");
            }
            if (now.onceStopped(at -> now.proposalsAt(at).ofSpare(spare.id())).wouldChange()) {
                String does =
                        "no member of %s needs %s on %s"
                                .formatted(
                                        etcd.etcd(), spare.id(), spare.attachedTo().orElseThrow());
                return Optional.of(Section.DETACH_SPARE.read(does));
            }
        }
        return Optional.empty();
    }

    private boolean isSpare(EtcdCluster etcd, Claim claim) {
        Volume volume = claim.volume();
        return now.holdings().isSpare(volume)
                || now.holdings().isMisplacedSpare(etcd, volume)
                || claim.has(Code.LEFT_OVER) && !etcd.running(facts).isEmpty()
                || volume.isFree() && etcd.serving(facts).isResyncing(claim.member());
    }

    Optional<Step> lostQuorum(EtcdCluster etcd) {
        if (etcd.verdict() != Verdict.LOST) {
            return Optional.empty();
        }
        Set<String> one = Set.of(etcd.etcd());
        Optional<PendingSet> pending = now.proposals().pendingSet(one);
        if (pending.isPresent()) {
            return pending.map(Step.Wait::new);
        }
        Proposal stopped = now.onceStopped(at -> now.proposalsAt(at).ofNewest(one, Stage.QUORUM));
        now.refusalsOf(etcd).addAll(0, stopped.refusals());
        if (stopped.wouldChange() && !etcd.serving(facts).mayBeUp()) {
            String set = OwnTags.sourceOf(stopped.restore().orElseThrow().id());
            String does = "restore " + etcd.etcd() + " from snapshot set " + set;
            return Optional.of(new Step.Read(Section.RESTORE, does, RecoveryPoints.of(stopped)));
        }
        return Optional.empty();
    }
}
