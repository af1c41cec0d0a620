package lives;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One way to follow "Restore volume backups" of kops v1.24.0
 * (docs/operations/etcd_backup_restore_encryption.md): create a volume from a snapshot, give it
 * four tags, remove those from the old volume, and restart the node.
 */
record HandRestore(
        Extent extent,
        boolean hasStateStore,
        Snapshots snapshots,
        OldVolumes oldVolumes,
        Values values,
        List<Slip> slips) {

    /** The members of the cluster, and which of their volumes are restored. */
    enum Extent {
        MAIN_OF_ONLY_MEMBER("a", "main/a"),
        ALL_OF_ONLY_MEMBER("a", "main/a events/a"),
        ONE_OF_THREE("a b c", "main/b"),
        TWO_OF_THREE("a b c", "main/b main/c"),
        MAIN_OF_THREE("a b c", "main/b main/c main/a"),
        ALL_OF_THREE("a b c", "main/b main/c main/a events/b events/c events/a");

        private final List<String> members;
        private final List<String> volumes;

        Extent(String members, String volumes) {
            this.members = List.of(members.split(" "));
            this.volumes = List.of(volumes.split(" "));
        }

        List<String> members() {
            return members;
        }

        /** As ETCD/MEMBER, in the order in which the operator restores them. */
        List<String> volumes() {
            return volumes;
        }
    }

    enum Snapshots {
        OURS,
        WITH_VOLUME_TAGS,
        UNTAGGED
    }

    enum OldVolumes {
        DELETED,
        /** They lose the page's four tags, and keep the two that kops has added since. */
        STRIPPED,
        FORGOTTEN
    }

    enum Values {
        /** {@code b/a,b,c} */
        TODAYS,
        /** {@code eu-central-1b/eu-central-1b} */
        PAGES
    }

    enum Mistake {
        TYPO_IN_NAME,
        TYPO_IN_CLUSTER,
        TYPO_IN_MEMBER,
        TYPO_IN_ETCD_KEY,
        TYPO_IN_ROLE_KEY,
        SPACE_AFTER_ETCD_TAG,
        SPACE_AFTER_ALL_VALUES,
        WRONG_ZONE,
        SNAPSHOT_OF_ANOTHER_MEMBER,
        SNAPSHOT_OF_OTHER_ETCD,
        ALL_TAGS_COPIED,
        NO_SNAPSHOT,
        ALL_TAGS_REMOVED,
        NO_RESTART
    }

    /**
     * @param volume an index of {@link Extent#volumes}, or {@link #ALL}
     */
    record Slip(Mistake mistake, int volume) {
        static final int ALL = -1;

        @Override
        public String toString() {
            return mistake + (volume == ALL ? " on all" : " on " + volume);
        }
    }

    /** Every restore without a slip, with one on the first volume, and with one on all volumes. */
    static List<HandRestore> withAtMostOneSlip() {
        List<HandRestore> all = new ArrayList<>();
        for (HandRestore plain : withoutSlips()) {
            all.add(plain);
            for (Mistake mistake : Mistake.values()) {
                if (plain.allows(mistake)) {
                    all.add(plain.with(new Slip(mistake, 0)));
                }
                if (plain.allows(mistake) && plain.extent.volumes().size() > 1) {
                    all.add(plain.with(new Slip(mistake, Slip.ALL)));
                }
            }
        }
        return all;
    }

    static HandRestore withTwoSlips(long seed) {
        Random dice = new Random(seed * 0x9E3779B97F4A7C15L);
        List<HandRestore> plain = withoutSlips();
        HandRestore restore = plain.get(dice.nextInt(plain.size()));
        while (restore.slips.size() < 2) {
            Mistake mistake = Mistake.values()[dice.nextInt(Mistake.values().length)];
            Slip slip = new Slip(mistake, dice.nextInt(Slip.ALL, restore.extent.volumes().size()));
            if (restore.allows(mistake) && !restore.slips.contains(slip)) {
                restore = restore.with(slip);
            }
        }
        return restore;
    }

    /** The inverse of {@link #toString}. */
    static HandRestore parse(String description) {
        String[] words = description.split("\\W+");
        List<Slip> slips = new ArrayList<>();
        for (int n = 5; n < words.length; n += 3) {
            String volume = words[n + 2];
            int index = volume.equals("all") ? Slip.ALL : Integer.parseInt(volume);
            slips.add(new Slip(Mistake.valueOf(words[n]), index));
        }
        return new HandRestore(
                Extent.valueOf(words[0]),
                words[1].equals("STORE"),
                Snapshots.valueOf(words[2]),
                OldVolumes.valueOf(words[3]),
                Values.valueOf(words[4]),
                slips);
    }

    private static List<HandRestore> withoutSlips() {
        List<HandRestore> all = new ArrayList<>();
        for (Extent extent : Extent.values()) {
            for (Snapshots snapshots : Snapshots.values()) {
                for (OldVolumes old : OldVolumes.values()) {
                    for (Values values : Values.values()) {
                        all.add(new HandRestore(extent, false, snapshots, old, values, List.of()));
                        all.add(new HandRestore(extent, true, snapshots, old, values, List.of()));
                    }
                }
            }
        }
        return all;
    }

    private boolean allows(Mistake mistake) {
        return switch (mistake) {
            case SNAPSHOT_OF_ANOTHER_MEMBER -> extent.members().size() > 1;
            case NO_RESTART -> oldVolumes != OldVolumes.DELETED; // An attached volume stays.
            case ALL_TAGS_REMOVED -> oldVolumes == OldVolumes.STRIPPED;
            default -> true;
        };
    }

    HandRestore with(Slip slip) {
        List<Slip> more = new ArrayList<>(slips);
        more.add(slip);
        return new HandRestore(extent, hasStateStore, snapshots, oldVolumes, values, more);
    }

    /**
     * @param volume as ETCD/MEMBER
     */
    boolean has(Mistake mistake, String volume) {
        return slips.contains(new Slip(mistake, Slip.ALL))
                || slips.contains(new Slip(mistake, extent.volumes().indexOf(volume)));
    }

    @Override
    public String toString() {
        String store = hasStateStore ? "STORE" : "NO_STORE";
        return "%s %s %s %s %s %s".formatted(extent, store, snapshots, oldVolumes, values, slips);
    }
}
