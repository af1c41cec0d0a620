package support;

import account.Volume;

import java.time.Instant;
import java.util.List;

/** Attaches volumes in facts that a test builds by hand. */
public final class Attached {
    private Attached() {}

    public static Volume to(String node, Volume volume, Instant since) {
        return new Volume(
                volume.id(),
                "in-use",
                volume.zone(),
                volume.createdAt(),
                volume.sizeGib(),
                volume.type(),
                volume.iops(),
                volume.throughput(),
                volume.encrypted(),
                volume.kmsKey(),
                volume.snapshot(),
                List.of(new Volume.Attachment(node, "/dev/xvdu", "attached", since)),
                volume.tags());
    }
}
