package scripts.volumes;

import account.VolumeSpec;

import change.ChangeMaker.Workaround;

import command.CommandLines;

import java.util.Optional;

/** The way out if an availability zone has no capacity for a volume's type. */
final class OtherVolumeType {
    private OtherVolumeType() {}

    /** The command shows its plan first. Empty if the last type to offer has failed too. */
    static Optional<Workaround> insteadOf(VolumeSpec refused, CommandLines commands) {
        String former = refused.settings().type();
        if (former.equals("gp2") && commands.invocation().has("--volume-type")) {
            return Optional.empty();
        }
        String type = former.equals("gp3") ? "gp2" : "gp3";
        String same =
                commands.without(
                        "--yes", "--plan", "--report", "--volume-type", "--iops", "--throughput");
        String advice =
                "%s has no capacity for %s. Try %s, whose performance may differ. The type can be changed later"
                        .formatted(refused.zone(), former, type);
        return Optional.of(new Workaround(advice, same + " --volume-type " + type));
    }
}
