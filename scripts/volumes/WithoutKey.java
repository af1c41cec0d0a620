package scripts.volumes;

import change.ChangeMaker.Workaround;

import command.CommandLines;

import restore.Restore;
import restore.Restore.NewVolume;

import java.util.Optional;

/** The way out if a KMS key is unusable, and the volume's source has none to fall back on. */
final class WithoutKey {
    private WithoutKey() {}

    /** The command shows its plan first. No option turns off the spec's key, so one replaces it. */
    static Optional<Workaround> insteadOf(NewVolume volume, CommandLines commands) {
        String key = volume.spec().kmsKey();
        if (!volume.isNewlyEncrypted() || key.equals(Restore.MANAGED_KEY)) {
            return Optional.empty();
        }
        String same = commands.without("--yes", "--plan", "--report", "--kms-key");
        String repair =
                "If the KMS key is the cause, repair it and re-run the command, or restore ";
        return Optional.of(
                commands.invocation().has("--kms-key") && !volume.isKeyInSpec()
                        ? new Workaround(
                                repair + "without it. The volume may then be unencrypted", same)
                        : new Workaround(
                                repair + "with the key that AWS manages",
                                same + " --kms-key " + Restore.MANAGED_KEY));
    }
}
