package scripts.volumes;

import cluster.Facts;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Volume;

import report.ChangeSection.Change;
import report.Report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports new volumes as EC2 created them. With EBS encryption by default, EC2 encrypts a volume
 * that was requested unencrypted. kops then refuses to update the cluster (kops 268927e,
 * awstasks/ebsvolume.go, CheckChanges), and Terraform replaces the volume.
 */
public final class CreatedVolumes {
    private CreatedVolumes() {}

    /** Corrects the report's changes, and returns the volumes that were unexpectedly encrypted. */
    public static Set<String> report(Report report, Facts now) {
        Set<String> encrypted = new TreeSet<>();
        List<Change> changes = new ArrayList<>();
        for (Change change : report.changes().all()) {
            Optional<Volume> created = created(change, now);
            changes.add(created.map(volume -> asCreated(change, volume)).orElse(change));
            boolean isEncrypted = created.filter(Volume::encrypted).isPresent();
            if (isEncrypted && "false".equals(change.after().get("encrypted"))) {
                encrypted.add(change.resource());
                report.add(warning(change));
            }
        }
        report.changes().replace(changes);
        return encrypted;
    }

    private static Optional<Volume> created(Change change, Facts now) {
        boolean isCreation = change.action().equals(PlannedChange.Action.CREATE_VOLUME.word());
        return isCreation ? now.volume(change.resource()) : Optional.empty();
    }

    private static Change asCreated(Change change, Volume volume) {
        Map<String, String> after = new TreeMap<>(change.after());
        after.put("encrypted", Boolean.toString(volume.encrypted()));
        if (!volume.kmsKey().isEmpty()) {
            after.put("kms_key", volume.kmsKey());
        }
        return new Change(
                change.action(),
                change.resource(),
                change.etcd(),
                change.member(),
                change.reason(),
                change.before(),
                after,
                change.status());
    }

    private static Problem warning(Change change) {
        String summary =
                "EC2 encrypted the new volume of %s/%s, although it was requested unencrypted."
                                .formatted(change.etcd(), change.member())
                        + " The next terraform apply would replace it with a blank volume, and kops"
                        + " update would fail.";
        return Problem.warning(ProblemCode.ENCRYPTION_DIFFERS, change.resource(), summary);
    }
}
