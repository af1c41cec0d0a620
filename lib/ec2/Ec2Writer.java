package ec2;

import static ec2.Ec2Queries.number;
import static ec2.Ec2Queries.percent;
import static ec2.Ec2Queries.present;
import static ec2.Ec2Queries.text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import tags.CopiedTags;
import account.Snapshot;
import process.Stop;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotsRequest;
import software.amazon.awssdk.services.ec2.model.CreateVolumeRequest;
import software.amazon.awssdk.services.ec2.model.InstanceSpecification;
import software.amazon.awssdk.services.ec2.model.LockMode;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.SnapshotInfo;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import account.SnapshotRecord;
import account.VolumeSpec;
import aws.AwsFailure;
import aws.Backoff;
import aws.Connection;
import aws.Retries;

/**
 * The one Java class that changes anything in EC2; runbooks/commands.sh also does, for example to detach volumes. Each method is
 * one API call, made once: whoever repeats it must look first whether it was done. Nothing is deleted but tags and marked
 * snapshots of ours.
 */
public final class Ec2Writer {
    private final Ec2Client ec2;
    private final Connection connection;
    private final Pace pace;

    public Ec2Writer(Connection connection) {
        ec2 = connection.forWriting();
        this.connection = connection;
        pace = new Pace(connection.stop());
    }

    public Stop stop() {
        return connection.stop();
    }

    public Backoff backoff() {
        return connection.backoff();
    }

    /** All volumes of an instance at one instant, but for its boot volume and those named. */
    public List<Snapshot> createSnapshots(
            String instance, List<String> excluded, boolean copyTags, String description, Map<String, String> tags) {
        InstanceSpecification volumes = InstanceSpecification.builder().instanceId(instance).excludeBootVolume(true)
                .excludeDataVolumeIds(excluded.isEmpty() ? null : excluded).build();
        CreateSnapshotsRequest request = CreateSnapshotsRequest.builder().instanceSpecification(volumes)
                .copyTagsFromSource(copyTags ? "volume" : null)
                .description(description).tagSpecifications(onSnapshot(tags)).build();
        return made("snapshotting the volumes of " + instance,
                () -> ec2.createSnapshots(request).snapshots().stream().map(Ec2Writer::snapshot).toList());
    }

    public Snapshot createSnapshot(String volume, String description, Map<String, String> tags) {
        return made("snapshotting " + volume, () -> {
            var s = ec2.createSnapshot(r -> r.volumeId(volume).description(description).tagSpecifications(onSnapshot(tags)));
            return new Snapshot(present(s.snapshotId(), "snapshotId"), text(s.volumeId()), text(s.stateAsString()),
                    percent(s.progress()), present(s.startTime(), "startTime"), number(s.volumeSize()),
                    Boolean.TRUE.equals(s.encrypted()), text(s.kmsKeyId()), "standard",
                    text(s.ownerId()), Ec2Queries.tags(s.tags()));
        });
    }

    /**
     * Copies a snapshot of another region into this one, always encrypted.
     *
     * @param key     without it the key that the account uses in this region
     * @param minutes in which EC2 must complete the copy; 0 leaves the time to EC2
     */
    public String copySnapshot(String region, String snapshot, Optional<String> key, int minutes, Map<String, String> tags) {
        return made("copying " + snapshot + " from " + region, () -> present(ec2.copySnapshot(r -> r.sourceRegion(region)
                .sourceSnapshotId(snapshot).destinationRegion(connection.region()) // else the SDK looks for it in the endpoint's name
                .encrypted(true).kmsKeyId(key.orElse(null))
                .completionDurationMinutes(orNull(minutes)).description(CopiedTags.description(region, snapshot))
                .tagSpecifications(onSnapshot(tags))).snapshotId(), "snapshotId"));
    }

    /**
     * Makes a volume; the same token with the same parameters gives the same volume.
     *
     * @param rate the speed in MiB/s at which the snapshot's data is loaded; 0 leaves the speed to EC2
     */
    public String createVolume(VolumeSpec spec, int rate, Map<String, String> tags, String token) {
        CreateVolumeRequest request = volume(spec, tags).volumeInitializationRate(orNull(rate)).clientToken(token).build();
        String what = spec.snapshot().isEmpty() ? "in " + spec.zone() : "from " + spec.snapshot();
        return made("creating a volume " + what, () -> present(ec2.createVolume(request).volumeId(), "volumeId"));
    }

    private static CreateVolumeRequest.Builder volume(VolumeSpec spec, Map<String, String> tags) {
        return CreateVolumeRequest.builder()
                .availabilityZone(spec.zone()).size(spec.settings().sizeGib()).volumeType(spec.settings().type())
                .iops(orNull(spec.settings().iops())).throughput(orNull(spec.settings().throughput()))
                .encrypted(spec.encrypted() ? true : null).kmsKeyId(orNull(spec.kmsKey()))
                .snapshotId(orNull(spec.snapshot())).tagSpecifications(specified(ResourceType.VOLUME, tags));
    }

    public void tryCreateVolume(VolumeSpec spec, Map<String, String> tags) {
        dryRun("CreateVolume in " + spec.zone(), () -> ec2.createVolume(volume(spec, tags).dryRun(true).build()));
    }

    public void tryCreateSnapshot(String volume, Map<String, String> tags) {
        dryRun("CreateSnapshot of " + volume,
                () -> ec2.createSnapshot(r -> r.dryRun(true).volumeId(volume).tagSpecifications(onSnapshot(tags))));
    }

    public void tryCreateSnapshots(String instance, Map<String, String> tags) {
        InstanceSpecification volumes = InstanceSpecification.builder().instanceId(instance).excludeBootVolume(true).build();
        dryRun("CreateSnapshots of " + instance,
                () -> ec2.createSnapshots(r -> r.dryRun(true).instanceSpecification(volumes).tagSpecifications(onSnapshot(tags))));
    }

    public void tryDetach(String volume) {
        dryRun("DetachVolume of " + volume, () -> ec2.detachVolume(r -> r.dryRun(true).volumeId(volume)));
    }

    public void tryStop(String instance) {
        dryRun("StopInstances of " + instance, () -> ec2.stopInstances(r -> r.dryRun(true).instanceIds(instance)));
    }

    /** With Force, EC2 cuts the power if the instance does not shut down. Repeating the call does no harm. */
    public void forceStop(String instance) {
        Retries.asked(stop(), () -> made("stopping " + instance, () -> ec2.stopInstances(r -> r.instanceIds(instance).force(true))));
    }

    public void stopWithoutShutdown(String instance) {
        Retries.asked(stop(), () -> made("stopping " + instance,
                () -> ec2.stopInstances(r -> r.instanceIds(instance).force(true).skipOsShutdown(true))));
    }

    public void tryTag(String volume, Map<String, String> tags) {
        dryRun("CreateTags on " + volume, () -> ec2.createTags(r -> r.dryRun(true).resources(volume).tags(list(tags))));
    }

    public void tryUntag(String volume, Map<String, String> tags) {
        dryRun("DeleteTags on " + volume, () -> ec2.deleteTags(r -> r.dryRun(true).resources(volume).tags(list(tags))));
    }

    /** EC2 answers a dry run that it would allow with the error DryRunOperation (API reference, Error codes). */
    private void dryRun(String what, Supplier<?> call) {
        try {
            Retries.asked(stop(), () -> made("dry run of " + what, call));
        } catch (AwsFailure failure) {
            if (!failure.code().equals("DryRunOperation")) {
                throw failure;
            }
        }
    }

    /** All or none of the resources get the tags; there may be up to 1,000 (API reference, CreateTags). */
    public void tag(List<String> resources, Map<String, String> tags) {
        made("tagging " + String.join(", ", resources), () -> ec2.createTags(r -> r.resources(resources).tags(list(tags))));
    }

    /** Removes tags that still have these values; one that somebody changed meanwhile stays (API reference, DeleteTags). */
    public void untag(String resource, Map<String, String> tags) {
        made("untagging " + resource, () -> ec2.deleteTags(r -> r.resources(resource).tags(list(tags))));
    }

    /** Governance mode: nobody deletes it before the days are over, except with a permission of its own. */
    public void lock(String snapshot, int days) {
        made("locking " + snapshot,
                () -> ec2.lockSnapshot(r -> r.snapshotId(snapshot).lockMode(LockMode.GOVERNANCE).lockDuration(days)));
    }

    /**
     * Deletes a snapshot.
     *
     * @param seen as EC2 showed it just before: it must be ours and marked for deletion
     * @throws AwsFailure of code CHANGED_MEANWHILE when it is not
     */
    public void deleteSnapshot(Snapshot seen) {
        if (!SnapshotRecord.isOwn(seen) || !SnapshotRecord.isMarked(seen)) {
            throw AwsFailure.changedMeanwhile("deleting " + seen.id(), "it is not an etcd-ops snapshot that is marked for deletion");
        }
        // Deletions have their own rate limit. At a slower pace, the last of many runs would leave it unused.
        connection.askOnce("deleting " + seen.id(), () -> ec2.deleteSnapshot(r -> r.snapshotId(seen.id())));
    }

    private <T> T made(String doing, Supplier<T> call) {
        pace.await();
        try {
            return connection.askOnce(doing, call);
        } catch (AwsFailure failure) {
            if (failure.isTooFast()) {
                pace.slower();
            }
            throw failure;
        }
    }

    private static TagSpecification onSnapshot(Map<String, String> tags) {
        return specified(ResourceType.SNAPSHOT, tags);
    }

    private static TagSpecification specified(ResourceType type, Map<String, String> tags) {
        return TagSpecification.builder().resourceType(type).tags(list(tags)).build();
    }

    private static Integer orNull(int number) {
        return number == 0 ? null : number;
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static List<Tag> list(Map<String, String> tags) {
        return tags.entrySet().stream().map(t -> Tag.builder().key(t.getKey()).value(t.getValue()).build()).toList();
    }

    private static Snapshot snapshot(SnapshotInfo s) {
        return new Snapshot(present(s.snapshotId(), "snapshotId"), text(s.volumeId()),
                s.state() == null ? "pending" : s.stateAsString(), percent(s.progress()), present(s.startTime(), "startTime"),
                number(s.volumeSize()), Boolean.TRUE.equals(s.encrypted()), "", "standard",
                text(s.ownerId()), Ec2Queries.tags(s.tags()));
    }

    /**
     * Keeps writes apart once AWS has refused one for coming too fast. AWS counts the calls of the whole account, and other programs
     * need some of them.
     */
    private static final class Pace {
        /** Most of EC2's limits for writes are 5 to 10 calls a second (EC2 Developer Guide, "Request throttling"). */
        private static final long FIRST_NS = Duration.ofMillis(100).toNanos();
        private static final long MOST_NS = Duration.ofSeconds(1).toNanos();

        private final Stop stop;
        private long gapNs;
        private long next;

        Pace(Stop stop) {
            this.stop = stop;
            this.next = stop.nanos();
        }

        /** Waits until it is the next call's turn, which is at once as long as AWS has refused none. */
        void await() {
            stop.pause(Duration.ofNanos(untilTurn(stop.nanos())));
        }

        private synchronized long untilTurn(long now) {
            next = Math.max(next - now, 0) + now;
            long wait = next - now;
            next += gapNs;
            return wait;
        }

        /** Halves the rate. */
        synchronized void slower() {
            gapNs = Math.min(Math.max(2 * gapNs, FIRST_NS), MOST_NS);
        }
    }
}
