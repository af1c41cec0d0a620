package sets;

import account.Snapshot;
import account.Volume;

import cluster.Facts;
import cluster.Times;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which volume each member had when, as far as the volumes that still exist show it. This
 * identifies snapshots that have no tags.
 */
public final class MemberVolumes {
    /**
     * @param tag is stashed if a restore has retired the volume since
     * @param until when its replacement was created
     */
    record Held(Volume volume, EtcdTag tag, Instant until) {
        Membership member() {
            return new Membership(tag.etcd(), tag.member());
        }
    }

    private final Facts facts;
    private final List<Held> all = new ArrayList<>();

    public MemberVolumes(String cluster, Facts facts) {
        this.facts = facts;
        for (Volume volume : facts.volumes()) {
            if (volume.exists() && ClusterTags.evidence(volume).contains(cluster)) {
                volume.tags().forEach((key, value) -> add(volume, key, value));
            }
        }
    }

    private void add(Volume volume, String key, String value) {
        if (EtcdTag.isKey(key)) {
            parse(key, value).ifPresent(tag -> all.add(new Held(volume, tag, Instant.MAX)));
        } else if (OwnTags.isParkedEtcdKey(key) && !EtcdTag.isOn(volume)) {
            parse(OwnTags.unpark(key), value)
                    .flatMap(tag -> replacedAt(volume).map(at -> new Held(volume, tag, at)))
                    .ifPresent(all::add);
        }
    }

    private static Optional<EtcdTag> parse(String key, String value) {
        return EtcdTag.parse(EtcdTag.etcdOfKey(key), value).filter(EtcdTag::isListed);
    }

    /**
     * Empty if no successor is left. A restore creates only a quorum at first, and kops later
     * removes the restore's name from them, so either tag identifies one.
     */
    private Optional<Instant> replacedAt(Volume retired) {
        Optional<String> restore = retired.tag(OwnTags.RETIRED_BY);
        Optional<String> name = retired.tag(OwnTags.parked(LiveTags.NAME));
        List<Volume> successors =
                facts.volumes().stream()
                        .filter(each -> each.createdAt().isAfter(retired.createdAt()))
                        .filter(each ->
                                restore.isPresent() && restore.equals(each.tag(OwnTags.RESTORE))
                                        || name.isPresent() && name.equals(each.tag(LiveTags.NAME)))
                        .toList();
        return Times.earliest(successors, Volume::createdAt);
    }

    /** A member is left out if two volumes claim it. */
    List<Held> at(Instant time) {
        return all.stream()
                .filter(held -> !held.volume.createdAt().isAfter(time) && !time.isAfter(held.until))
                .collect(Collectors.groupingBy(Held::member))
                .values()
                .stream()
                .filter(claims -> claims.size() == 1)
                .map(claims -> claims.get(0))
                .toList();
    }

    /**
     * A tool may go on taking snapshots of a volume that no node can mount any more. They look
     * recent, but hold old data.
     */
    public boolean isOfUnusedVolume(Snapshot snapshot) {
        Set<String> keys = snapshot.tags().keySet();
        if (snapshot.record().set().isPresent() || keys.stream().anyMatch(EtcdTag::isKey)) {
            return false;
        }
        boolean isStaged = OwnTags.INERT.equals(snapshot.tags().get(OwnTags.STATE));
        return isStaged
                || keys.stream().anyMatch(OwnTags::isParkedEtcdKey)
                || all.stream()
                        .filter(held -> held.volume.id().equals(snapshot.volume()))
                        .anyMatch(held -> snapshot.startAt().isAfter(held.until));
    }
}
