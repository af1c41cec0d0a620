package restore;

import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Content;
import cluster.Ledger;

import tags.EtcdTag;
import tags.Membership;
import tags.ProblemCode;
import tags.Reason.Code;
import tags.ReportCode;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies a volume's member from its etcd tags, its Name and its source snapshot. The zone that
 * it is in is not evidence. A tag or Name that matches no member is ignored as a typo. The source
 * snapshot always counts, because it was tagged at the time.
 */
final class MemberEvidence {
    enum Source {
        TAG("its etcd tag"),
        NAME("its Name tag"),
        ZONE_IN_TAG("the zone in its tags and the cluster spec"),
        RECORD("its source snapshot"),
        /** The tags of snapshots of the volume itself. */
        OWN_RECORD("the tags of its own snapshots"),
        /** The contents of those snapshots, if they were inspected. */
        DATA("its data"),
        OPERATOR("the command line");

        private final String description;

        Source(String description) {
            this.description = description;
        }
    }

    private record Clue(Source source, Membership membership) {
        @Override
        public String toString() {
            return source.description + " (" + membership + ")";
        }
    }

    /** Either the identified member, or the code that explains why there is none. */
    record Finding(Optional<Membership> membership, Optional<ReportCode> code, String explanation) {
        private static Finding identified(Membership membership, String explanation) {
            return new Finding(Optional.of(membership), Optional.empty(), explanation);
        }

        private static Finding unidentified(ReportCode code, String explanation) {
            return new Finding(Optional.empty(), Optional.of(code), explanation);
        }
    }

    private final String cluster;
    private final Volume volume;
    private final Optional<SnapshotRecord> record;
    private final Source own;

    /** Whose other volumes were restored from the same snapshot, by their tags. */
    private final List<Membership> siblings;

    private final List<Clue> clues = new ArrayList<>();

    /**
     * @param lists the valid member names
     */
    MemberEvidence(Ledger ledger, Volume volume, MemberLists lists) {
        this.cluster = ledger.cluster();
        this.volume = volume;
        this.record = ledger.facts().recordOf(volume);
        this.siblings =
                ledger.restores().traces().stream()
                        .filter(other -> other.isRestoredByHand() && !other.volume().equals(volume))
                        .filter(other -> other.volume().snapshot().equals(volume.snapshot()))
                        .map(Trace::of)
                        .toList();
        for (String etcd : EtcdTag.etcdsOn(volume)) {
            addClue(
                    Source.TAG,
                    new Membership(etcd, Membership.claimed(volume, etcd).orElseThrow()));
        }
        Optional<VolumeName> name = VolumeName.of(volume);
        if (name.isPresent() && name.get().cluster().equals(cluster)) {
            addClue(Source.NAME, name.get().membership());
        }
        Set<String> etcds = new LinkedHashSet<>(EtcdTag.etcdsOn(volume));
        name.map(VolumeName::etcd).ifPresent(etcds::add);
        for (String etcd : etcds) {
            ledger.memberMeantByZone(volume, etcd)
                    .ifPresent(meant -> addClue(Source.ZONE_IN_TAG, new Membership(etcd, meant)));
        }
        Content content = ledger.facts().contents().get(volume.id());
        this.own = content == null ? Source.OWN_RECORD : Source.DATA;
        Optional<Membership> identified =
                content == null
                        ? ledger.clusters().recordedMember(volume, cluster)
                        : content.member();
        identified.ifPresent(member -> addClue(own, member));
        clues.removeIf(s -> !lists.isMember(s.membership.etcd(), s.membership.member()));
        record.flatMap(SnapshotRecord::membership)
                .ifPresent(member -> addClue(Source.RECORD, member));
    }

    private void addClue(Source source, Membership membership) {
        clues.add(new Clue(source, membership));
    }

    /** Uses only the volume and its history. Only a snapshot can resolve conflicting sources. */
    Finding identify() {
        if (isRecordedForAnotherCluster()) {
            return Finding.unidentified(
                    Code.RECORD_MISMATCH, "its source snapshot belongs to another cluster");
        }
        Set<Membership> named = new LinkedHashSet<>();
        clues.forEach(each -> named.add(each.membership));
        if (named.isEmpty()) {
            return Finding.unidentified(
                    ProblemCode.MEMBER_UNPROVEN,
                    "its etcd tag, Name tag and snapshots name no member, and the zone alone"
                            + " is not enough");
        }
        Optional<Membership> recorded = of(Source.RECORD);
        if (recorded.isPresent() && named.size() > 1 && count(recorded.get()) == 1) {
            return Finding.unidentified(Code.RECORD_MISMATCH, "the sources conflict: " + clues);
        }
        if (hasTwoTags()) {
            return resolveTwoTags(recorded);
        }
        Optional<Membership> known = recorded.or(() -> of(own));
        if (named.size() > 1 && known.isEmpty()) {
            return Finding.unidentified(
                    ProblemCode.EVIDENCE_DISAGREES, "the sources conflict: " + clues);
        }
        return identified(known.orElse(named.iterator().next()));
    }

    /** Without a Name to decide, a mistyped key is still no rival for the right one. */
    private boolean hasTwoTags() {
        List<String> etcds = new ArrayList<>(EtcdTag.etcdsOn(volume));
        if (of(Source.NAME).isEmpty()) {
            etcds.removeIf(etcd -> Membership.isMistyped(volume, etcd));
        }
        return etcds.size() > 1;
    }

    /**
     * The data decides between two etcd tags, if it was read. Otherwise the Name does, unless the
     * source snapshot, or another volume from that snapshot, contradicts it.
     */
    private Finding resolveTwoTags(Optional<Membership> recorded) {
        Optional<Membership> ofData = of(Source.DATA).filter(member -> member.isClaimedBy(volume));
        if (ofData.isPresent()) {
            return identified(ofData.get());
        }
        Optional<Membership> name = of(Source.NAME);
        List<Membership> ofSnapshot = recorded.map(List::of).orElse(siblings);
        boolean isContradicted = ofSnapshot.stream().anyMatch(of -> !name.equals(Optional.of(of)));
        if (name.isEmpty() || isContradicted) {
            return Finding.unidentified(
                    Code.TWO_ETCD_TAGS,
                    "no Name tag confirms which of its etcd tags is correct: " + clues);
        }
        return identified(name.get());
    }

    /** Accepts the member that the operator named, unless the volume clearly contradicts it. */
    Finding confirm(Membership membership) {
        Optional<Membership> recorded = of(Source.RECORD);
        boolean isAnotherMember = recorded.isPresent() && !recorded.get().equals(membership);
        if (isAnotherMember || isRecordedForAnotherCluster()) {
            return Finding.unidentified(
                    Code.RECORD_MISMATCH,
                    "its source snapshot belongs to "
                            + recorded.map(Membership::toString).orElse("another cluster"));
        }
        Optional<String> tagged = EtcdTag.listed(volume, membership.etcd()).map(EtcdTag::member);
        boolean retags = tagged.isPresent() && !tagged.get().equals(membership.member());
        Optional<Membership> name = of(Source.NAME);
        if (retags && name.isPresent() && !name.get().equals(membership)) {
            return Finding.unidentified(
                    ProblemCode.EVIDENCE_DISAGREES,
                    "it has a valid etcd tag, and its Name tag says " + name.get());
        }
        addClue(Source.OPERATOR, membership);
        return identified(membership);
    }

    private Finding identified(Membership membership) {
        Set<String> sources = new LinkedHashSet<>();
        for (Clue each : clues) {
            if (each.membership.equals(membership)) {
                sources.add(each.source.description);
            }
        }
        return Finding.identified(membership, String.join(" and ", sources));
    }

    private boolean isRecordedForAnotherCluster() {
        Optional<String> recorded = record.flatMap(SnapshotRecord::cluster);
        return recorded.isPresent() && !recorded.get().equals(cluster);
    }

    private Optional<Membership> of(Source source) {
        return clues.stream().filter(s -> s.source == source).map(Clue::membership).findFirst();
    }

    private long count(Membership membership) {
        return clues.stream().filter(s -> s.membership.equals(membership)).count();
    }
}
