package steps;

import account.Snapshot;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Unread;

import report.Problem;

import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason.Code;
import tags.ReportCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Says what the operator must decide, if no command or procedure applies to an etcd cluster.
 *
 * <p>After a restore by hand with several mistakes, such as a wrong zone and a mistyped tag, it can
 * ask which volumes are right although a snapshot set could restore the cluster.
 */
record Decisions(Facts facts, EtcdCluster etcd, List<Problem> refusals) {

    Step.Read first() {
        return Stream.<Supplier<Optional<Step.Read>>>of(
                        this::onAnotherMachine,
                        this::ofTwoClusters,
                        this::twoVolumes,
                        this::staleVoters,
                        this::untagged,
                        this::unknownMembers,
                        this::impaired,
                        this::lost,
                        this::unknownZone,
                        this::wrongTags)
                .flatMap(finding -> finding.get().stream())
                .findFirst()
                .orElseGet(this::otherwise);
    }

    private Step.Read otherwise() {
        return etcd.counted() >= etcd.quorum() && !etcd.serving(facts).isUp()
                ? Section.WHICH_ORDER.read("which members of " + etcd.etcd() + " start first")
                : Section.WHAT_ELSE.read("what to do with these volumes of " + etcd.etcd());
    }

    /** For an untagged volume, this shows only in the refusal to tag it. */
    private Optional<Step.Read> onAnotherMachine() {
        Code code = Code.FOREIGN_ATTACHMENT;
        return etcd.claims().stream()
                .filter(claim -> claim.has(code) || isRefused(code, claim.volume().id()))
                .map(Claim::volume)
                .findFirst()
                .map(v ->
                        "whether "
                                + v.id()
                                + " can be detached from "
                                + v.attachedTo().orElseThrow())
                .map(Section.FOREIGN_ATTACHMENT::read);
    }

    private Optional<Step.Read> ofTwoClusters() {
        return volumes(claim -> claim.has(Code.FOREIGN_CLUSTER))
                .map("which cluster %s belongs to, because its tags name two"::formatted)
                .map(Section.WHAT_ELSE::read);
    }

    private Optional<Step.Read> twoVolumes() {
        for (Member member : etcd.members()) {
            List<Claim> candidates = new ArrayList<>(member.claims());
            etcd.nearMisses().stream()
                    .filter(claim -> claim.isUntold() && claim.member().equals(member.name()))
                    .forEach(candidates::add);
            if (candidates.size() > 1) {
                String does =
                        "which of %s has the newest data of %s member %s"
                                .formatted(ids(candidates), etcd.etcd(), member.name());
                return Optional.of(Section.WHICH_VOLUME.read(does));
            }
        }
        return Optional.empty();
    }

    private Optional<Step.Read> staleVoters() {
        return refusal(ProblemCode.START_ORDER)
                .map(Problem::summary)
                .map(Section.WHICH_ORDER::read);
    }

    private Optional<Step.Read> untagged() {
        return etcd.nearMisses().stream()
                .filter(claim -> claim.isUntold() && etcd.membersPossible().isEmpty())
                .findFirst()
                .map(it ->
                        "which member of " + etcd.etcd() + " has its data on " + it.volume().id())
                .map(Section.WHOSE_VOLUME::read);
    }

    private Optional<Step.Read> unknownMembers() {
        boolean areUnknown = !etcd.agreed() || refusal(ProblemCode.MEMBERS_UNPROVEN).isPresent();
        return Optional.of("which members " + etcd.etcd() + " currently has")
                .filter(any -> areUnknown && !etcd.claimsNotRetired().isEmpty())
                .map(Section.WHOSE_VOLUME::read);
    }

    private Optional<Step.Read> impaired() {
        return volumes(claim -> claim.has(Code.IMPAIRED))
                .map("whether to repair or to replace the impaired %s"::formatted)
                .map(Section.FAILED_VOLUME::read);
    }

    private Optional<Step.Read> lost() {
        if (refusal(ProblemCode.SURVIVOR_UNCLEAR).isPresent()) {
            String does = "whether the data on a surviving %s volume is still needed";
            return Optional.of(Section.WHICH_WRITES.read(does.formatted(etcd.etcd())));
        }
        return refusal(ProblemCode.SET_NOT_NAMED, ProblemCode.DISCARD_BEGUN)
                .map(Problem::summary)
                .map(Section.WHICH_WRITES::read)
                .or(() -> etcd.lacksData() ? Optional.of(withoutSet()) : Optional.empty());
    }

    /** The S3 backup is the last resort, because it loses every later write. */
    private Step.Read withoutSet() {
        String name = etcd.etcd();
        RemainingData remaining = new RemainingData(facts, etcd);
        if (!remaining.survivors().isEmpty()) {
            return Section.EXPORT_SURVIVOR.read(
                    ("no snapshot set can restore %s, but its data survives on %s. Export it as a"
                                    + " backup with inspect-snapshot --export. The existing S3"
                                    + " backup lacks all later writes")
                            .formatted(name, ids(remaining.survivors())));
        }
        List<String> snapshots =
                remaining.snapshotsOfOtherTools().stream().map(Snapshot::id).toList();
        if (!snapshots.isEmpty()) {
            String use =
                    refusal(ProblemCode.ZONE_UNKNOWN).isPresent()
                            ? "To use restore-volume, tag each snapshot with "
                                    + OwnTags.ZONE
                                    + " and the availability zone of its member"
                            : "If the data is newer than the S3 backup, export it with"
                                    + " inspect-snapshot --export";
            return Section.WHICH_SNAPSHOTS.read(
                    "another tool saved %s in %s. %s"
                            .formatted(name, String.join(", ", snapshots), use));
        }
        if (!remaining.fromWrongSnapshots().isEmpty()) {
            return Section.WHICH_SOURCE.read(
                    ("which snapshot to use instead for %s, whose data belongs to another member or"
                                    + " zone. Otherwise only an S3 backup can restore %s")
                            .formatted(ids(remaining.fromWrongSnapshots()), name));
        }
        return Section.WHICH_BACKUP.read(
                "no snapshot set can restore " + name + ", only an S3 backup can");
    }

    private Optional<Step.Read> unknownZone() {
        return refusal(ProblemCode.ZONE_UNKNOWN)
                .map(any -> "which zone the node of the missing %s member will run in")
                .map(does -> Section.WHICH_ZONE.read(does.formatted(etcd.etcd())));
    }

    private Optional<Step.Read> wrongTags() {
        return volumes(Claim::needsTags)
                .map("which tags %s should have, because fix-tags refuses to set them"::formatted)
                .map(Section.WHAT_ELSE::read);
    }

    /** The next step depends on the data of these volumes, and their snapshots were not read. */
    static Step.Read unknownData(Map<String, Unread> unread) {
        String remedy =
                unread.containsValue(Unread.DENIED)
                        ? "Reading snapshots was denied. It needs ebs:ListSnapshotBlocks,"
                                + " ebs:GetSnapshotBlock and, if they are encrypted, kms:Decrypt"
                        : "Reading snapshots failed. The report gives the cause under DATA_UNREAD"
                                + " or VOLUME_UNREADABLE";
        return Section.WHAT_DATA.read(
                "the data on %s is unknown. Do not stop etcd until you have checked it. %s"
                        .formatted(String.join(", ", unread.keySet()), remedy));
    }

    /** The ids of such volumes, if there are any. */
    Optional<String> volumes(Predicate<Claim> condition) {
        List<Claim> claims = etcd.claimsNotRetired().stream().filter(condition).toList();
        return claims.isEmpty() ? Optional.empty() : Optional.of(ids(claims));
    }

    private static String ids(List<Claim> claims) {
        return claims.stream().map(it -> it.volume().id()).collect(Collectors.joining(" and "));
    }

    private Optional<Problem> refusal(ReportCode... codes) {
        return refusals.stream().filter(refusal -> refusal.is(codes)).findFirst();
    }

    private boolean isRefused(ReportCode code, String resource) {
        return refusals.stream().anyMatch(it -> it.is(code) && it.resource().equals(resource));
    }
}
