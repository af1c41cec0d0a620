package restore;

import cluster.EtcdTag;
import cluster.Membership;
import cluster.ProblemCode;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;
import cluster.VolumeName;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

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
    private final Set<String> etcdKeys = new TreeSet<>();
    private final List<Said> said = new ArrayList<>();

    /**
     * @param own what snapshots of the volume tell, where its tags say less or another thing
     * @param isRead whether their data tells it, and not their record
     * @param isMember whether an etcd cluster has a member of this name
     */
    MemberEvidence(
            String cluster,
            Volume volume,
            Optional<Snapshot> origin,
            Optional<Membership> own,
            boolean isRead,
            BiPredicate<String, String> isMember) {
        this.cluster = cluster;
        this.volume = volume;
        this.record = origin.map(SnapshotRecord::of);
        etcdKeys.addAll(volume.tags().keySet());
        etcdKeys.removeIf(key -> !EtcdTag.isKey(key));
        for (String key : etcdKeys) {
            String member = EtcdTag.identity(volume.tags().get(key));
            say(Source.TAG, new Membership(EtcdTag.etcdOfKey(key), member));
        }
        Optional<VolumeName> name = VolumeName.of(volume);
        if (name.isPresent() && name.get().cluster().equals(cluster)) {
            say(Source.NAME, new Membership(name.get().etcd(), name.get().member()));
        }
        this.own = isRead ? Source.DATA : Source.OWN_RECORD;
        own.ifPresent(member -> say(this.own, member));
        said.removeIf(s -> !isMember.test(s.membership.etcd(), s.membership.member()));
        Optional<String> etcd = record.flatMap(SnapshotRecord::etcd);
        String member = record.flatMap(SnapshotRecord::member).orElse("");
        if (etcd.isPresent() && !member.isEmpty()) {
            say(Source.RECORD, new Membership(etcd.get(), member));
        }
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
        if (etcdKeys.size() > 1) {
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
