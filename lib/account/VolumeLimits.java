package account;

import java.util.Locale;
import java.util.Optional;

/**
 * The limits of each volume type (EC2 API reference, CreateVolume; EBS User Guide, "Amazon EBS
 * volume types"). Types without provisioned IOPS accept neither IOPS nor throughput.
 */
enum VolumeLimits {
    GP2(1, 16_384, 0, 0, 0),
    GP3(1, 65_536, 3_000, 80_000, 500),
    IO1(4, 16_384, 100, 64_000, 50),
    IO2(4, 65_536, 100, 256_000, 1_000),
    ST1(125, 16_384, 0, 0, 0),
    SC1(125, 16_384, 0, 0, 0),
    STANDARD(1, 1_024, 0, 0, 0);

    private static final int MIN_THROUGHPUT = 125;
    private static final int MAX_THROUGHPUT = 2_000;
    private static final int IOPS_PER_MIB = 4;

    private final int minGib;
    private final int maxGib;
    private final int minIops;
    private final int maxIops;
    private final int iopsPerGib;

    VolumeLimits(int minGib, int maxGib, int minIops, int maxIops, int iopsPerGib) {
        this.minGib = minGib;
        this.maxGib = maxGib;
        this.minIops = minIops;
        this.maxIops = maxIops;
        this.iopsPerGib = iopsPerGib;
    }

    /**
     * Why EC2 would reject such a volume. A type that is not listed here is left to EC2.
     *
     * @param gib 0 if the size is not known yet
     * @param iops 0 for none
     * @param throughput 0 for none
     */
    static Optional<String> refusal(String type, int gib, int iops, int throughput) {
        for (VolumeLimits limits : values()) {
            if (limits.apiName().equals(type)) {
                return limits.refusal(gib, iops, throughput);
            }
        }
        return Optional.empty();
    }

    private String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }

    private Optional<String> refusal(int gib, int iops, int throughput) {
        if (gib > 0 && (gib < minGib || gib > maxGib)) {
            return Optional.of(
                    apiName() + " supports " + minGib + " to " + maxGib + " GiB, not " + gib);
        }
        if (maxIops == 0) {
            return iops > 0 || throughput > 0
                    ? Optional.of(apiName() + " supports neither --iops nor --throughput")
                    : Optional.empty();
        }
        Optional<String> iopsRefusal = checkIops(gib, iops);
        return iopsRefusal.isPresent()
                ? iopsRefusal
                : checkThroughput(Math.max(iops, minIops), throughput);
    }

    private Optional<String> checkIops(int gib, int iops) {
        if (iops == 0) { // gp3 has a baseline.
            return this == GP3 ? Optional.empty() : Optional.of(apiName() + " needs --iops");
        }
        if (iops < minIops || iops > maxIops) {
            return Optional.of(
                    apiName()
                            + " supports --iops from "
                            + minIops
                            + " to "
                            + maxIops
                            + ", not "
                            + iops);
        }
        int maxForSize = Math.max(minIops, gib * iopsPerGib);
        return gib > 0 && iops > maxForSize
                ? Optional.of(
                        apiName()
                                + " of "
                                + gib
                                + " GiB supports at most --iops "
                                + maxForSize
                                + ", not "
                                + iops)
                : Optional.empty();
    }

    private Optional<String> checkThroughput(int iops, int throughput) {
        if (throughput == 0) {
            return Optional.empty();
        }
        if (this != GP3) {
            return Optional.of(apiName() + " does not support --throughput");
        }
        if (throughput < MIN_THROUGHPUT || throughput > MAX_THROUGHPUT) {
            return Optional.of(
                    "gp3 supports --throughput from "
                            + MIN_THROUGHPUT
                            + " to "
                            + MAX_THROUGHPUT
                            + ", not "
                            + throughput);
        }
        return throughput * IOPS_PER_MIB <= iops
                ? Optional.empty()
                : Optional.of(
                        "gp3 needs --iops "
                                + throughput * IOPS_PER_MIB
                                + " for a throughput of "
                                + throughput
                                + " MiB/s, but has "
                                + iops);
    }
}
