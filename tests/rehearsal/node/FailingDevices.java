package node;

import disk.BlockDisks;

import practice.Cloud;
import practice.VolumeFailure;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Makes the file systems of failed volumes fail on their nodes, also after each new mount. It acts
 * only on the simulator's own loop devices. A frozen file system still answers reads, which a
 * stalled EBS volume does not.
 */
final class FailingDevices {
    /** $1 is the volume. */
    private static final String ON_LOOP_DEVICE =
            """
            set -eu
            folder=/mnt/master-$1
            [ "$(stat -Lc %t "$(findmnt -no SOURCE --mountpoint "$folder" | head -n 1)")" = 7 ]
            """;

    private final Cloud cloud;
    private final BlockDisks disks;

    /** By volume, how its present mount fails. */
    private final Map<String, VolumeFailure.Symptom> applied = new HashMap<>();

    private final Set<String> ruined = new HashSet<>();

    FailingDevices(Cloud cloud, BlockDisks disks) {
        this.cloud = cloud;
        this.disks = disks;
    }

    void update(List<KopsNode> nodes) throws IOException {
        for (String volume : List.copyOf(applied.keySet())) {
            if (nodes.stream().noneMatch(node -> node.hasMounted(volume))) {
                applied.remove(volume);
                cloud.unmounted(volume);
            }
        }
        Map<String, VolumeFailure> failures = cloud.failures();
        for (KopsNode node : nodes) {
            for (String volume : List.copyOf(applied.keySet())) {
                boolean isFrozen = applied.get(volume) == VolumeFailure.Symptom.HANGS;
                if (isFrozen && !failures.containsKey(volume) && node.hasMounted(volume)) {
                    applied.remove(volume);
                    node.run(ON_LOOP_DEVICE + "fsfreeze --unfreeze $folder", volume);
                }
            }
            for (String volume : failures.keySet()) {
                if (!applied.containsKey(volume) && node.hasMounted(volume)) {
                    apply(node, volume, failures.get(volume).symptom());
                }
            }
        }
    }

    private void apply(KopsNode node, String volume, VolumeFailure.Symptom symptom)
            throws IOException {
        String command =
                switch (symptom) {
                    case HANGS -> "fsfreeze --freeze $folder";
                    case IO_ERRORS, RUINED -> "xfs_io -x -c 'shutdown -f' $folder";
                    // ext4 aborts its journal, as it does after a write has timed out.
                    case READ_ONLY ->
                            "sync -f $folder && mount -o remount,errors=remount-ro $folder"
                                    + " && { mount -o remount,abort $folder || :; }";
                };
        node.run(ON_LOOP_DEVICE + command, volume);
        applied.put(volume, symptom);
        if (symptom == VolumeFailure.Symptom.RUINED && ruined.add(volume)) {
            disks.ruin(volume);
        }
    }
}
