package restore;

import cluster.Content;
import cluster.EtcdTag;
import cluster.Ledger;
import cluster.Membership;
import cluster.ProblemCode;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.SnapshotRecord;
import cluster.Volume;
import cluster.VolumeName;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What says which member a volume holds: its etcd tags, its Name, and the record on the snapshot it
 * came from. A zone says nothing. A tag or Name that names no member of the etcd cluster is a slip
 * and says nothing either. The record always counts, since somebody wrote it down at the time.
 */
final class MemberEvidence {
    enum Source {
        TAG("its etcd tag"),
        NAME("its Name tag"),
        RECORD("its source snapshot's tags"),
        /** Of snapshots that were taken of the volume itself. */
        OWN_RECORD("the tags of its own snapshots"),
        /** The same snapshots tell it, where somebody read them. */
        DATA("its data"),
        HAND("the command line");

        private final String words;

        Source(String words) {
            this.words = words;
        }
    }

    private record Said(Source source, Membership membership) {
        @Override
        public String toString() {
            return source.words + " (" + membership + ")";
        }
    }

    /** Either a membership that is proven, or the code that says why none is. */
    record Finding(Optional<Membership> membership, Optional<ReportCode> code, String because) {
        private static Finding proven(Membership membership, String because) {
            return new Finding(Optional.of(membership), Optional.empty(), because);
        }

        private static Finding unproven(ReportCode code, String because) {
            return new Finding(Optional.empty(), Optional.of(code), because);
        }
    }

    private final String cluster;
    private final Volume volume;
    private final Optional<SnapshotRecord> record;
    private final Source own;
    private final List<Said> said = new ArrayList<>();

    /**
     * @param lists tells which names are those of members
     */
    MemberEvidence(Ledger ledger, Volume volume, MemberLists lists) {
        this.cluster = ledger.cluster();
        this.volume = volume;
        this.record = ledger.facts().recordOf(volume);
        for (String etcd : EtcdTag.etcdsOn(volume)) {
            say(Source.TAG, new Membership(etcd, Membership.claimed(volume, etcd).orElseThrow()));
        }
        Optional<VolumeName> name = VolumeName.of(volume);
        if (name.isPresent() && name.get().cluster().equals(cluster)) {
            say(Source.NAME, name.get().membership());
        }
        Content read = ledger.facts().contents().get(volume.id());
        this.own = read == null ? Source.OWN_RECORD : Source.DATA;
        Optional<Membership> told =
                read == null ? ledger.clusters().recordedMember(volume, cluster) : read.member();
        told.ifPresent(member -> say(own, member));
        said.removeIf(s -> !lists.isMember(s.membership.etcd(), s.membership.member()));
        record.flatMap(SnapshotRecord::membership).ifPresent(member -> say(Source.RECORD, member));
    }

    private void say(Source source, Membership membership) {
        said.add(new Said(source, membership));
    }

    /**
     * From the volume and its past alone. Two sources that disagree prove nothing, unless the
     * record settles the matter.
     */
    Finding found() {
        if (isRecordedForAnotherCluster()) {
            return Finding.unproven(
                    Code.RECORD_MISMATCH, "its source snapshot belongs to another cluster");
        }
        Set<Membership> named = new LinkedHashSet<>();
        said.forEach(each -> named.add(each.membership));
        if (named.isEmpty()) {
            return Finding.unproven(
                    ProblemCode.MEMBER_UNPROVEN,
                    "its etcd tag, Name tag and snapshots name no member, and the zone alone"
                            + " is not enough");
        }
        Optional<Membership> recorded = of(Source.RECORD);
        if (recorded.isPresent() && named.size() > 1 && count(recorded.get()) == 1) {
            return Finding.unproven(Code.RECORD_MISMATCH, "the sources conflict: " + said);
        }
        if (EtcdTag.etcdsOn(volume).size() > 1) {
            return ofTwoTags(recorded);
        }
        Optional<Membership> known = recorded.or(() -> of(own));
        if (named.size() > 1 && known.isEmpty()) {
            return Finding.unproven(
                    ProblemCode.EVIDENCE_DISAGREES, "the sources conflict: " + said);
        }
        return proven(known.orElse(named.iterator().next()));
    }

    /** Of two etcd tags the Name says which is right, unless the record says otherwise. */
    private Finding ofTwoTags(Optional<Membership> recorded) {
        Optional<Membership> name = of(Source.NAME);
        boolean isRefuted = recorded.isPresent() && !recorded.equals(name);
        if (name.isEmpty() || isRefuted) {
            return Finding.unproven(
                    Code.TWO_ETCD_TAGS,
                    "no Name tag confirms which of its etcd tags is correct: " + said);
        }
        return proven(name.get());
    }

    /** On somebody's word, which is believed unless the volume clearly says otherwise. */
    Finding byHand(Membership membership) {
        Optional<Membership> recorded = of(Source.RECORD);
        boolean isOfAnother = recorded.isPresent() && !recorded.get().equals(membership);
        if (isOfAnother || isRecordedForAnotherCluster()) {
            return Finding.unproven(
                    Code.RECORD_MISMATCH,
                    "its source snapshot belongs to "
                            + recorded.map(Membership::toString).orElse("another cluster"));
        }
        Optional<String> tagged = EtcdTag.listed(volume, membership.etcd()).map(EtcdTag::member);
        boolean retags = tagged.isPresent() && !tagged.get().equals(membership.member());
        Optional<Membership> name = of(Source.NAME);
        if (retags && name.isPresent() && !name.get().equals(membership)) {
            return Finding.unproven(
                    ProblemCode.EVIDENCE_DISAGREES,
                    "it has a valid etcd tag, and its Name tag says " + name.get());
        }
        say(Source.HAND, membership);
        return proven(membership);
    }

    private Finding proven(Membership membership) {
        Set<String> sources = new LinkedHashSet<>();
        for (Said each : said) {
            if (each.membership.equals(membership)) {
                sources.add(each.source.words);
            }
        }
        return Finding.proven(membership, String.join(" and ", sources));
    }

    private boolean isRecordedForAnotherCluster() {
        Optional<String> recorded = record.flatMap(SnapshotRecord::cluster);
        return recorded.isPresent() && !recorded.get().equals(cluster);
    }

    private Optional<Membership> of(Source source) {
        return said.stream().filter(s -> s.source == source).map(Said::membership).findFirst();
    }

    private long count(Membership membership) {
        return said.stream().filter(s -> s.membership.equals(membership)).count();
    }
}
