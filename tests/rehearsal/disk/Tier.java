package disk;

/** How close the bytes are to those of EBS; the best tier is last. Each has a claim: what its snapshots prove and what not. */
public enum Tier {
    NONE("volumes have no contents"),
    DIRECTORY("volumes are plain directories, copied while etcd is paused; file system and crash behaviour are not tested"),
    IMAGE("volumes are ext4 images built from a directory; the layout is real, but crash behaviour is not tested"),
    BLOCK("volumes are mounted ext4 images, and snapshots are crash-consistent, as on EBS");

    private final String claim;

    Tier(String claim) {
        this.claim = claim;
    }

    /** What this tier proves, as a part of a sentence. */
    public String claim() {
        return claim;
    }
}
