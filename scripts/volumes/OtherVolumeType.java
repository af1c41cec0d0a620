package scripts.volumes;

import change.ChangeMaker.Workaround;

import command.CommandLines;

import restore.VolumeSpec;

/** The way out if an availability zone has no capacity for a volume's type. */
final class OtherVolumeType {
    private OtherVolumeType() {}

    /** The command shows its plan first, because the volume may be slower. */
    static Workaround insteadOf(VolumeSpec refused, CommandLines commands) {
        String type = refused.type().equals("gp3") ? "gp2" : "gp3";
        String same =
                commands.without(
                        "--yes", "--plan", "--report", "--volume-type", "--iops", "--throughput");
        String advice =
                "%s has no capacity for %s. Try %s, which may be slower. The type can be changed later"
                        .formatted(refused.zone(), refused.type(), type);
        return new Workaround(advice, same + " --volume-type " + type);
    }
}
