package scripts.volumes;

import cluster.Sha256;

import restore.Restore;

import tags.OwnTags;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * The client tokens of a restore. They depend only on its name, the cluster and the member, so
 * neither a lost reply nor a second run creates a second volume. Each member has an endless series,
 * which every run tries in the same order, as the EBS CSI driver does (aws-ebs-csi-driver#2075).
 */
final class VolumeTokens {
    /** EC2's error for a token whose volume is gone, or was requested with other parameters. */
    static final String TOKEN_USED = "IdempotentParameterMismatch";

    private final Restore restore;
    private final Map<String, Integer> issued = new HashMap<>();

    VolumeTokens(Restore restore) {
        this.restore = restore;
    }

    String next(String target) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        int number = issued.merge(target, 1, Integer::sum);
        return token(volume.tags().get(OwnTags.CLUSTER) + "\n" + target, number);
    }

    boolean hasSpentOne(String target) {
        return issued.getOrDefault(target, 0) > 1;
    }

    private String token(String what, int number) {
        byte[] text =
                (restore.id() + "\n" + what + (number == 1 ? "" : "\n" + number))
                        .getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Sha256.create().digest(text));
    }
}
