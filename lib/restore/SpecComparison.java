package restore;

import account.SnapshotRecord;
import account.Trace;
import account.Volume;
import account.VolumeSpec;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSpec;

import report.Problem;

import tags.LiveTags;
import tags.ProblemCode;
import tags.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares a volume with the cluster spec in the settings that cannot be changed in place.
 *
 * <p>kops refuses to change a volume's zone, encryption or key (v1.36.2, awstasks/ebsvolume.go,
 * CheckChanges). Terraform replaces the volume for the same three, and kops writes none of the
 * other arguments that force a replacement (terraform-provider-aws 03fe14b, ebs_volume.go). EC2
 * cannot shrink a volume. The zone is that of the member's node, which {@link NodeZones} finds.
 *
 * @param id empty until the volume is the member's, so that nobody edits the spec for a plan
 * @param spec empty if the cluster spec was not read
 * @param isFromCopy whether its snapshot is a copy, so that the restore may be a drill
 */
public record SpecComparison(
        VolumeName name,
        String id,
        VolumeSpec volume,
        Optional<MemberSpec> spec,
        boolean isFromCopy) {
    private static final String NOT_IN_DRILL =
            ". This is only for a real failover or outage. After a drill, it would make Terraform replace the live volumes";

    /** Empty unless kops finds the volume by its Name. */
    public static Optional<SpecComparison> ofMemberVolume(
            Volume volume, String cluster, Facts facts) {
        return volume.tag(LiveTags.NAME)
                .flatMap(VolumeName::parse)
                .filter(name -> name.cluster().equals(cluster))
                .map(name ->
                        new SpecComparison(
                                name,
                                volume.id(),
                                VolumeSpec.of(volume),
                                facts.specOf(name.etcd(), name.member()),
                                facts.originOf(volume).filter(SnapshotRecord::isCopy).isPresent()));
    }

    /**
     * The follow-ups for the members' volumes that somebody has restored by hand. EC2 does not show
     * whether a volume was imported, so that is mentioned for a week, or until the spec matches.
     *
     * @param tagged the volumes that have only just become a member's
     */
    public static List<Problem> afterRestoreByHand(
            List<EtcdCluster> etcds, Facts facts, Set<String> tagged, Instant now) {
        List<Problem> followUps = new ArrayList<>();
        for (EtcdCluster etcd : etcds) {
            for (Volume volume : restoredByHand(etcd)) {
                boolean isNew =
                        tagged.contains(volume.id())
                                || volume.createdAt().plus(SnapshotRecord.SETTLED).isAfter(now);
                ofMemberVolume(volume, etcd.cluster(), facts)
                        .filter(comparison -> isNew || !comparison.encryptionEdits().isEmpty())
                        .ifPresent(comparison -> followUps.addAll(comparison.followUps("new")));
            }
        }
        return followUps;
    }

    /** Without a quorum, the recovery may still replace them. */
    private static List<Volume> restoredByHand(EtcdCluster etcd) {
        return etcd.members().stream()
                .filter(member -> member.counted() && etcd.counted() >= etcd.quorum())
                .flatMap(member -> member.volume().stream())
                .filter(volume -> Trace.of(volume).isRestoredByHand())
                .toList();
    }

    /**
     * The warning about its encryption, if any, and then its import.
     *
     * @param age "new" or "old"
     */
    public List<Problem> followUps(String age) {
        return Stream.concat(encryptionWarning("").stream(), Stream.of(terraformImport(age)))
                .toList();
    }

    /**
     * The changes to encryptedVolume and kmsKeyId after which the spec describes this volume. kops
     * compares kmsKeyId with the ARN that EC2 reports, so an alias or a bare key id never matches.
     */
    private List<String> encryptionEdits() {
        List<String> edits = new ArrayList<>();
        if (spec.filter(member -> member.isEncrypted() != volume.encrypted()).isPresent()) {
            edits.add("set encryptedVolume: " + volume.encrypted());
        }
        String key = spec.map(MemberSpec::kmsKey).orElse("");
        if (!key.isEmpty() && !key.equals(volume.kmsKey())) {
            boolean hasKey = !volume.kmsKey().isEmpty();
            edits.add(hasKey ? "set kmsKeyId: " + volume.kmsKey() : "remove kmsKeyId");
        }
        return edits;
    }

    /** Present if the volume is larger than the spec says. */
    private Optional<String> sizeEdit() {
        return spec.filter(member -> member.sizeGib() < volume.settings().sizeGib())
                .map(member -> "set volumeSize: " + volume.settings().sizeGib());
    }

    /**
     * The warning for a volume whose encryption differs from the spec.
     *
     * @param cause a sentence, or empty
     */
    public Optional<Problem> encryptionWarning(String cause) {
        if (encryptionEdits().isEmpty()) {
            return Optional.empty();
        }
        if (id.isEmpty()) {
            String planned =
                    "The new volume's encryption would differ from the cluster spec. " + cause;
            return Optional.of(
                    warning(
                            planned.strip(),
                            "Do not edit the spec yet. The finished restore shows how"));
        }
        String summary =
                "The volume's encryption differs from the cluster spec. kops update would fail, and"
                        + " terraform apply would replace the volume with a blank one. "
                        + cause;
        String hint =
                "Before the next kops update or terraform apply, "
                        + String.join(" and ", encryptionEdits())
                        + " for this member in the cluster spec";
        return Optional.of(warning(summary.strip(), hint + unlessDrill()));
    }

    /** A warning about this volume's encryption. Screens merge equal ones of several members. */
    public Problem warning(String summary, String hint) {
        String who = name.etcd() + "/" + name.member();
        return Problem.warning(
                ProblemCode.ENCRYPTION_DIFFERS,
                id.isEmpty() ? who : id,
                who + " of " + name.cluster() + ": " + summary,
                hint);
    }

    /**
     * The commands that import the volume into Terraform. The note repeats the edits of the spec,
     * because a short screen may omit their warnings.
     *
     * @param age "new" or "old"
     */
    public Problem terraformImport(String age) {
        String summary =
                "if you use Terraform, import the %s %s/%s volume"
                        .formatted(age, name.etcd(), name.member());
        String address = CommandWords.quoted(name.inTerraform());
        String commands = "terraform state rm %1$s && terraform import %1$s %2$s";
        return Problem.note(
                ProblemCode.TERRAFORM,
                id,
                summary + caution() + unlessDrill(),
                commands.formatted(address, id));
    }

    /**
     * The end of any advice to edit the spec or Terraform's state, which the live cluster may use.
     */
    public String unlessDrill() {
        return isFromCopy ? NOT_IN_DRILL : "";
    }

    private String caution() {
        if (spec.isEmpty()) {
            return ". Do not apply a plan that replaces it";
        }
        List<String> edits = encryptionEdits();
        String otherwise = edits.isEmpty() ? "fails" : "replaces the volume with a blank one";
        sizeEdit().ifPresent(edits::add);
        if (edits.isEmpty()) {
            return "";
        }
        return ". WARNING: first "
                + String.join(" and ", edits)
                + " for this member in the cluster spec, and regenerate the configuration."
                + " Otherwise the next terraform apply "
                + otherwise;
    }
}
