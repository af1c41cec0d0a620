package account;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import tags.EtcdTag;
import tags.OwnTags;
import tags.Tagged;

/**
 * One EBS volume, as DescribeVolumes said. Absent strings are empty, never null.
 *
 * @param sizeGib    GiB
 * @param iops       provisioned or baseline I/O operations per second, 0 where the type has none
 * @param throughput MiB/s, 0 where the type has none
 * @param snapshot   what it was made from: a snapshot, or another volume (CopyVolumes); empty if it was made empty
 */
public record Volume(
        String id, String state, String zone, Instant createdAt, int sizeGib, String type, int iops, int throughput,
        boolean encrypted, String kmsKey, String snapshot, List<Attachment> attachments, Map<String, String> tags) implements Tagged {

    /** The state of an attachment that the instance has not completed. */
    public static final String ATTACHING = "attaching";

    /**
     * Where a volume is attached. EBS lists one attachment, and several only with Multi-Attach.
     *
     * @param since when it was attached; {@link Instant#MAX} if nobody says
     */
    public record Attachment(String instance, String device, String state, Instant since) {
        public boolean holds() {
            return !state.equals("detached");
        }
    }

    public Volume {
        attachments = List.copyOf(attachments);
        tags = Map.copyOf(tags);
    }

    public boolean isTaggedFor(String etcd) {
        return tags.containsKey(EtcdTag.key(etcd));
    }

    /** Whether a restore made it empty. It is in the zone of the node that waits for it, whatever other volumes tell. */
    public boolean isMadeEmpty() {
        return snapshot.isEmpty() && hasTag(OwnTags.STATE, OwnTags.LIVE);
    }

    /** The same volume with other tags. */
    public Volume withTags(Map<String, String> all) {
        return new Volume(id, state, zone, createdAt, sizeGib, type, iops, throughput, encrypted, kmsKey, snapshot,
                attachments, all);
    }

    /** The same volume, detached from every node. That does not end the state error. */
    public Volume free() {
        return new Volume(id, isInError() ? state : "available", zone, createdAt, sizeGib, type, iops, throughput, encrypted, kmsKey, snapshot,
                List.of(), tags);
    }

    /** The instance that holds it, also while attaching or detaching. */
    public Optional<String> attachedTo() {
        return held().map(Attachment::instance);
    }

    public boolean isFree() {
        return held().isEmpty();
    }

    /** Since when its instance holds it; empty where it is free, or EC2 does not tell. */
    public Optional<Instant> attachedAt() {
        return held().map(Attachment::since).filter(Instant.MAX::isAfter);
    }

    private Optional<Attachment> held() {
        for (Attachment attachment : attachments) {
            if (attachment.holds()) {
                return Optional.of(attachment);
            }
        }
        return Optional.empty();
    }

    /** Whether it was attached to its instance before this time, and still is. */
    public boolean isAttachedSince(Instant time) {
        return attachments.stream().filter(Attachment::holds).anyMatch(a -> a.since().isBefore(time));
    }

    /** Whether its attachment began before this time, and has not completed. */
    public boolean isAttachingSince(Instant time) {
        return attachments.stream().anyMatch(a -> a.state().equals(ATTACHING) && a.since().isBefore(time));
    }

    /** Whether a detachment was requested, and has not completed. */
    public boolean isDetaching() {
        return held().filter(a -> a.state().equals("detaching") || a.state().equals("busy")).isPresent();
    }

    /** Whether EC2 tells that it was attached later than the other one. */
    public boolean isAttachedAfter(Volume other) {
        return attachedAt().isPresent() && other.attachedAt().filter(attachedAt().get()::isAfter).isPresent();
    }

    /** Whether the instance that holds the other volume has attached this one since. */
    public boolean displaces(Volume other) {
        return attachedTo().equals(other.attachedTo()) && isAttachedAfter(other);
    }

    /** Only then can a node attach it, and EC2 take a snapshot of it. */
    public boolean isReadable() {
        return state.equals("available") || state.equals("in-use");
    }

    /** EC2 cannot bring its data back (EC2 API reference, Volume). */
    public boolean isInError() {
        return state.equals("error");
    }

    /** A deleted volume stays in DescribeVolumes for a while; no reader can use it any more. */
    public boolean exists() {
        return !state.equals("deleting") && !state.equals("deleted");
    }
}
