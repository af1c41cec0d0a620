package scripts.volumes;

import cluster.OwnTags;

import restore.Restore;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * The client tokens of a restore. They depend only on its name, the cluster and the member, so
 * neither a lost reply nor a second run creates a second volume.
 */
final class VolumeTokens {
    /** EC2's error for a token that was used with other parameters. */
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

    int issued(String target) {
        return issued.getOrDefault(target, 0);
    }

    private String token(String what, int number) {
        try {
            byte[] text =
                    (restore.id() + "\n" + what + (number == 1 ? "" : "\n" + number))
                            .getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
