package lives;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** All that may happen to a cluster, and how often. */
final class Vocabulary {
    private static final Map<String, Deed> DEEDS = new LinkedHashMap<>();
    private static final List<String> DRAWN = new ArrayList<>();

    private static final Set<String> ROUTINE =
            Set.of("snapshot-all", "follow", "snapshots of another tool", "all runs again");

    static {
        add(5, "snapshot-all", OurDeeds::snapshotAll);
        add(2, "follow", OurDeeds::follow);
        add(1, "killed", OurDeeds::killed);
        add(1, "back in time", OurDeeds::goBack);
        add(1, "rollback", OurDeeds::rollBack);
        add(1, "prune", OurDeeds::prune);
        add(1, "copies", OurDeeds::copySets);
        add(2, "typed", OurDeeds::type);

        add(3, "kops update", KopsDeeds::update);
        add(1, "kops rolling-update", KopsDeeds::roll);
        add(1, "kops reconcile", KopsDeeds::reconcile);
        add(1, "members added", KopsDeeds::addMembers);
        add(1, "members removed", KopsDeeds::removeMembers);
        add(1, "made anew from S3", KopsDeeds::makeAnew);
        add(1, "restored from S3", KopsDeeds::restoreBackup);

        add(2, "nodes replaced", MachineDeeds::replace);
        add(1, "scaled to zero", MachineDeeds::scaleToZero);
        add(1, "another zone", MachineDeeds::move);
        add(1, "zone lost", MachineDeeds::loseZone);
        add(1, "volume in error", MachineDeeds::fail);
        add(1, "nodes stopped", MachineDeeds::stop);
        add(1, "all runs again", MachineDeeds::comeBack);

        add(2, "snapshots of another tool", ToolDeeds::snapshot);
        add(1, "cloned by another tool", ToolDeeds::clone);
        add(1, "replaced by clones", ToolDeeds::replace);

        add(2, "tag deleted", PeopleDeeds::deleteTag);
        add(1, "tag mistyped", PeopleDeeds::mistype);
        add(1, "tags of an instance", PeopleDeeds::copyTags);
        add(1, "tags swapped", PeopleDeeds::swapTags);
        add(1, "volume detached", PeopleDeeds::detach);
        add(2, "volumes deleted", PeopleDeeds::deleteVolumes);
        add(1, "masters deleted", PeopleDeeds::deleteMasters);
        add(1, "second cluster", PeopleDeeds::addCluster);
        add(1, "volume copied", PeopleDeeds::copyVolume);
        add(1, "volume on another machine", PeopleDeeds::lookInto);
        add(1, "volumes from the Recycle Bin", PeopleDeeds::undelete);
    }

    private Vocabulary() {}

    private static void add(int weight, String word, Deed deed) {
        DEEDS.put(word, deed);
        for (int n = 0; n < weight; n++) {
            DRAWN.add(word);
        }
    }

    static Event draw(Random dice) {
        return new Event(DRAWN.get(dice.nextInt(DRAWN.size())), dice.nextLong());
    }

    static boolean isMishap(Event event) {
        return !ROUTINE.contains(event.word());
    }

    static Deed deed(Event event) {
        return DEEDS.get(event.word());
    }
}
