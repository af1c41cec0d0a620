package scripts.volumes;

import account.Snapshot;
import account.SnapshotRecord;
import account.VolumeSpec;

import cluster.Facts;
import cluster.MemberSpec;
import cluster.PlannedChange.Action;

import output.ChangeSection.Change;
import output.EtcdReport;

import report.Problem;

import restore.Restore;
import restore.Restore.NewVolume;
import restore.SpecComparison;

import tags.VolumeName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reports the new volumes as EC2 has created them, or will. That can differ from the plan: EBS may
 * encrypt by default, a key may be unusable, and an earlier run may have had other options.
 */
record CreatedVolumes(
        EtcdReport report, String cluster, Restore restore, KeyFallback keys, Facts now) {
    private static final Set<Change.Status> STANDING =
            Set.of(Change.Status.DONE, Change.Status.ALREADY);
    private static final String OTHER_KEY =
            "To use another key, add --kms-key before the volume is created";

    void correctChanges() {
        List<Change> changes = new ArrayList<>(report.changes().all());
        changes.replaceAll(change -> isCreation(change) ? asCreated(change) : change);
        report.changes().replace(changes);
    }

    void warnOfEncryption() {
        for (Change creation : creations()) {
            warning(creation).ifPresent(report::add);
        }
    }

    /** Includes the volumes of an earlier run. */
    List<Problem> terraformImports() {
        return creations().stream()
                .filter(this::isTagged)
                .map(creation -> comparison(creation).terraformImport("new"))
                .toList();
    }

    private List<Change> creations() {
        return report.changes().all().stream()
                .filter(change -> isCreation(change) && change.status() != Change.Status.FAILED)
                .toList();
    }

    private static boolean isCreation(Change change) {
        return change.action().equals(Action.CREATE_VOLUME.word());
    }

    /** Whether the volume has its discovery tags, which it gets last. */
    private boolean isTagged(Change creation) {
        return report.changes().all().stream()
                .filter(change -> change.resource().equals(creation.resource()))
                .allMatch(change -> STANDING.contains(change.status()));
    }

    private NewVolume planned(Change creation) {
        return restore.newVolume(creation.etcd(), creation.member());
    }

    private VolumeSpec actual(Change creation) {
        return now.volume(creation.resource())
                .map(VolumeSpec::of)
                .orElseGet(() -> keys.specOf(planned(creation)));
    }

    private Change asCreated(Change change) {
        return new Change(
                change.action(),
                change.resource(),
                change.etcd(),
                change.member(),
                change.reason(),
                change.before(),
                actual(change).reportFields(),
                change.status());
    }

    private SpecComparison comparison(Change creation) {
        VolumeName name = new VolumeName(creation.member(), creation.etcd(), cluster);
        Optional<MemberSpec> spec =
                now.specOf(creation.etcd(), creation.member()).or(() -> presumedSpec(creation));
        String id = isTagged(creation) ? creation.resource() : "";
        Snapshot source = now.snapshots().get(planned(creation).spec().snapshot());
        boolean isFromCopy = source != null && SnapshotRecord.isCopy(source);
        return new SpecComparison(name, id, actual(creation), spec, isFromCopy);
    }

    /**
     * If EBS has encrypted a volume by default, its unencrypted source shows what the spec says.
     */
    private Optional<MemberSpec> presumedSpec(Change creation) {
        VolumeSpec requested = planned(creation).preferred();
        if (requested.encrypted() || !actual(creation).encrypted()) {
            return Optional.empty();
        }
        return Optional.of(new MemberSpec(creation.member(), "", requested.settings()));
    }

    private Optional<Problem> warning(Change creation) {
        SpecComparison comparison = comparison(creation);
        Optional<String> unusedKey = unusedKey(creation);
        Optional<Problem> differs = comparison.encryptionWarning(unusedKey.orElse(""));
        return differs.or(() -> unusedKey.map(why -> comparison.warning(why, OTHER_KEY)))
                .or(() -> keyOfCopy(comparison));
    }

    /** Why the volume lacks its preferred key. */
    private Optional<String> unusedKey(Change creation) {
        NewVolume planned = planned(creation);
        String key = planned.preferred().kmsKey();
        if (key.isEmpty() || key.equals(actual(creation).kmsKey())) {
            return Optional.empty();
        }
        // EC2 reports an alias or a key id as the key's ARN.
        boolean isComparable = key.contains(":key/");
        Optional<String> earlier =
                Optional.of("the volume was created earlier").filter(any -> isComparable);
        Optional<String> why = keys.whyNotPreferred(planned).or(() -> earlier);
        return why.map(reason -> "The KMS key " + key + " is not used, because " + reason + ".");
    }

    /** The key of a copy says nothing about the spec. */
    private Optional<Problem> keyOfCopy(SpecComparison comparison) {
        boolean isKeyChosen = comparison.spec().isPresent() || restore.isKeyNamed();
        if (!comparison.isFromCopy() || isKeyChosen) {
            return Optional.empty();
        }
        return Optional.of(
                comparison.warning(
                        "The snapshot is an encrypted copy, and the cluster spec was not read. If the"
                                + " volume's encryption differs from the spec, kops update fails, and"
                                + " terraform apply replaces the volume with a blank one.",
                        "Add --state-store or --kms-key before the volume is created. Afterwards,"
                                + " edit encryptedVolume and kmsKeyId in the spec to match it"
                                + comparison.unlessDrill()));
    }
}
