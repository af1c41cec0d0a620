package restore;

import java.util.Locale;
import java.util.Optional;

/**
 * What EC2 takes of each type of volume (EC2 API reference, CreateVolume; EBS User Guide, "Amazon
 * EBS volume types"). Types without IOPS of their own take neither IOPS nor throughput.
 */
enum VolumeLimits {
    GP2(1, 16_384, 0, 0, 0),
    GP3(1, 65_536, 3_000, 80_000, 500),
    IO1(4, 16_384, 100, 64_000, 50),
    IO2(4, 65_536, 100, 256_000, 1_000),
    ST1(125, 16_384, 0, 0, 0),
    SC1(125, 16_384, 0, 0, 0),
    STANDARD(1, 1_024, 0, 0, 0);

    private static final int LEAST_THROUGHPUT = 125;
    private static final int MOST_THROUGHPUT = 2_000;
    private static final int IOPS_PER_MIB = 4;

    private final int leastGib;
    private final int mostGib;
    private final int leastIops;
    private final int mostIops;
    private final int iopsPerGib;

    VolumeLimits(int leastGib, int mostGib, int leastIops, int mostIops, int iopsPerGib) {
        this.leastGib = leastGib;
        this.mostGib = mostGib;
        this.leastIops = leastIops;
        this.mostIops = mostIops;
        this.iopsPerGib = iopsPerGib;
    }

    /**
     * Why EC2 would refuse such a volume.
     *
     * @param gib 0 while nobody knows the size
     * @param iops 0 for none
     * @param throughput 0 for none
     */
    static Optional<String> refusal(String type, int gib, int iops, int throughput) {
        for (VolumeLimits limits : values()) {
            if (limits.word().equals(type)) {
                return limits.refusal(gib, iops, throughput);
            }
        }
        return Optional.of("EBS has no volume type '" + type + "'");
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    private Optional<String> refusal(int gib, int iops, int throughput) {
        if (gib > 0 && (gib < leastGib || gib > mostGib)) {
            return Optional.of(
                    word() + " supports " + leastGib + " to " + mostGib + " GiB, not " + gib);
        }
        if (mostIops == 0) {
            return iops > 0 || throughput > 0
                    ? Optional.of(word() + " supports neither --iops nor --throughput")
                    : Optional.empty();
        }
        Optional<String> ofIops = refusalOfIops(gib, iops);
        return ofIops.isPresent()
                ? ofIops
                : refusalOfThroughput(Math.max(iops, leastIops), throughput);
    }

    private Optional<String> refusalOfIops(int gib, int iops) {
        if (iops == 0) { // gp3 has a baseline
            return this == GP3 ? Optional.empty() : Optional.of(word() + " needs --iops");
        }
        if (iops < leastIops || iops > mostIops) {
            return Optional.of(
                    word()
                            + " supports --iops from "
                            + leastIops
                            + " to "
                            + mostIops
                            + ", not "
                            + iops);
        }
        int most = Math.max(leastIops, gib * iopsPerGib);
        return gib > 0 && iops > most
                ? Optional.of(
                        word()
                                + " of "
                                + gib
                                + " GiB supports at most --iops "
                                + most
                                + ", not "
                                + iops)
                : Optional.empty();
    }

    private Optional<String> refusalOfThroughput(int iops, int throughput) {
        if (throughput == 0) {
            return Optional.empty();
        }
        if (this != GP3) {
            return Optional.of(word() + " does not support --throughput");
        }
        if (throughput < LEAST_THROUGHPUT || throughput > MOST_THROUGHPUT) {
            return Optional.of(
                    "gp3 supports --throughput from "
                            + LEAST_THROUGHPUT
                            + " to "
                            + MOST_THROUGHPUT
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
