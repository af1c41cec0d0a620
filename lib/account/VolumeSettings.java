package account;

import java.util.List;
import java.util.Map;

/**
 * The settings of an EBS volume that can be modified after its creation. A setting that is unknown,
 * or that the type does not have, is 0 or empty.
 *
 * @param throughput in MiB/s
 */
public record VolumeSettings(int sizeGib, String type, int iops, int throughput) {
    public static final VolumeSettings UNKNOWN = new VolumeSettings(0, "", 0, 0);

    public static VolumeSettings of(Volume volume) {
        return new VolumeSettings(
                        volume.sizeGib(), volume.type(), volume.iops(), volume.throughput())
                .fitted();
    }

    /** A numeric setting from tags or from the spec; 0 if it is absent or malformed. */
    public static int number(Map<String, String> values, String key) {
        return number(values.getOrDefault(key, ""));
    }

    public static int number(String value) {
        return value.matches("\\d{1,6}") ? Integer.parseInt(value) : 0;
    }

    /**
     * The older types accept no rates, although gp2 reports IOPS, and the io types no throughput.
     * Any other type keeps both.
     */
    public VolumeSettings fitted() {
        boolean hasIops = !List.of("", "gp2", "st1", "sc1", "standard").contains(type);
        boolean hasThroughput = hasIops && !type.startsWith("io");
        return new VolumeSettings(
                sizeGib, type, hasIops ? iops : 0, hasThroughput ? throughput : 0);
    }

    /** Fills in the unknown settings. IOPS and throughput do not carry over from another type. */
    public VolumeSettings orElse(VolumeSettings other) {
        boolean isSameType = type.isEmpty() || type.equals(other.type);
        return new VolumeSettings(
                        sizeGib == 0 ? other.sizeGib : sizeGib,
                        isSameType ? other.type : type,
                        iops == 0 && isSameType ? other.iops : iops,
                        throughput == 0 && isSameType ? other.throughput : throughput)
                .fitted();
    }

    /** Whether the other settings agree with all that are known here. */
    public boolean matches(VolumeSettings other) {
        return orElse(other).equals(other);
    }

    public VolumeSettings atLeast(int gib) {
        return new VolumeSettings(Math.max(sizeGib, gib), type, iops, throughput);
    }

    /** kops raises lower or omitted values to these (v1.36.2, pkg/model/master_volumes.go). */
    public VolumeSettings withKopsMinimums() {
        if (!List.of("gp3", "io1", "io2").contains(type)) {
            return fitted();
        }
        int leastIops = type.equals("gp3") ? 3000 : 100;
        return new VolumeSettings(
                        sizeGib, type, Math.max(iops, leastIops), Math.max(throughput, 125))
                .fitted();
    }

    public String describe() {
        String rates = iops + " IOPS" + (throughput == 0 ? "" : ", " + throughput + " MiB/s");
        return (sizeGib + " GiB " + type).strip() + (iops == 0 ? "" : " (" + rates + ")");
    }
}
