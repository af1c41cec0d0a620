package account;

/**
 * What EC2 must know to create a volume. A number that is 0, or an empty string, is left to EC2.
 */
public interface VolumeRequest {
    String zone();

    int sizeGib();

    String type();

    int iops();

    /** In MiB/s. */
    int throughput();

    boolean encrypted();

    String kmsKey();

    /** Empty for an empty volume. */
    String snapshot();
}
