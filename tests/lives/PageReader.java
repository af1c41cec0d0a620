package lives;

import lives.HandRestore.Mistake;
import lives.HandRestore.OldVolumes;
import lives.HandRestore.Snapshots;
import lives.HandRestore.Values;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Carries out a {@link HandRestore} on a healthy cluster. */
final class PageReader {
    private static final String MASTER = "k8s.io/role/master";

    private final HandRestore restore;
    private final Account account;

    /** Both by ETCD/MEMBER. */
    private final Map<String, Volume> originals = new TreeMap<>();

    private final Map<String, Snapshot> snapshots = new HashMap<>();

    PageReader(HandRestore restore, Account account) {
        this.restore = restore;
        this.account = account;
        account.hasStateStore = restore.hasStateStore();
        for (Volume volume : account.volumes.values()) {
            originals.put(volume.data.etcd() + "/" + volume.data.name(), volume);
        }
    }

    void follow() {
        write(Duration.ofDays(30));
        takeSnapshots();
        write(Duration.ofHours(9));
        List<String> volumes = restore.extent().volumes();
        volumes.forEach(this::create);
        List<Node> nodes =
                volumes.stream()
                        .filter(volume -> !restore.has(Mistake.NO_RESTART, volume))
                        .map(volume -> account.nodes.get(originals.get(volume).node))
                        .toList();
        nodes.forEach(account::terminate);
        volumes.forEach(this::putAside);
        account.pass(Duration.ofMinutes(5));
    }

    private void write(Duration time) {
        account.pass(time);
        account.etcds.values().forEach(etcd -> etcd.write(account, 3, 0));
    }

    private void takeSnapshots() {
        if (restore.snapshots() == Snapshots.OURS) {
            Commands.run(account, "./jbang snapshot-all --set night-1", Commands.ALL);
        } else {
            boolean isTagged = restore.snapshots() == Snapshots.WITH_VOLUME_TAGS;
            originals.values().forEach(v -> account.take(v, isTagged ? v.tags : Map.of()));
        }
        for (Snapshot snapshot : account.snapshots.values()) {
            snapshots.put(snapshot.data().etcd() + "/" + snapshot.data().name(), snapshot);
        }
    }

    private void create(String volume) {
        String etcd = volume.split("/")[0];
        String member = volume.split("/")[1];
        String source = source(volume, etcd, member);
        Map<String, String> tags = new TreeMap<>();
        if (restore.has(Mistake.ALL_TAGS_COPIED, volume)) {
            tags.putAll(originals.get(source).tags);
            tags.putAll(snapshots.get(source).tags());
        }
        tags.putAll(typedTags(volume, etcd, member));
        String zone = originals.get(volume).zone;
        if (restore.has(Mistake.WRONG_ZONE, volume)) {
            zone = Account.REGION + next(member);
        }
        boolean isBlank = restore.has(Mistake.NO_SNAPSHOT, volume);
        Volume created = account.make(zone, isBlank ? "" : snapshots.get(source).id(), tags);
        created.isMisplaced =
                !source.equals(volume)
                        || !zone.equals(originals.get(volume).zone)
                        || !Evidence.namesCluster(created);
        account.now = account.now.plus(Duration.ofMinutes(2));
    }

    /** Whose snapshot the operator picks. */
    private String source(String volume, String etcd, String member) {
        String other = etcd.equals("main") ? "events" : "main";
        return (restore.has(Mistake.SNAPSHOT_OF_OTHER_ETCD, volume) ? other : etcd)
                + "/"
                + (restore.has(Mistake.SNAPSHOT_OF_ANOTHER_MEMBER, volume) ? next(member) : member);
    }

    private static String next(String member) {
        return Map.of("a", "b", "b", "c", "c", "a").get(member);
    }

    private Map<String, String> typedTags(String volume, String etcd, String member) {
        boolean isOfPage = restore.values() == Values.PAGES;
        String name = isOfPage ? originals.get(volume).zone : member;
        String list = isOfPage ? name : String.join(",", account.members());
        String cluster = Account.CLUSTER;
        String etcdKey = typed(volume, Mistake.TYPO_IN_ETCD_KEY, "k8s.io/etcd/" + etcd);
        Map<String, String> tags = new TreeMap<>();
        tags.put(
                "Name",
                typed(volume, Mistake.TYPO_IN_NAME, name + ".etcd-" + etcd + "." + cluster));
        tags.put("KubernetesCluster", typed(volume, Mistake.TYPO_IN_CLUSTER, cluster));
        tags.put(etcdKey, typed(volume, Mistake.TYPO_IN_MEMBER, name) + "/" + list);
        tags.put(typed(volume, Mistake.TYPO_IN_ROLE_KEY, MASTER), "1");
        if (restore.has(Mistake.SPACE_AFTER_ALL_VALUES, volume)) {
            tags.replaceAll((key, value) -> value + " ");
        } else if (restore.has(Mistake.SPACE_AFTER_ETCD_TAG, volume)) {
            tags.merge(etcdKey, " ", String::concat);
        }
        return tags;
    }

    /** A typo doubles the last character. */
    private String typed(String volume, Mistake typo, String text) {
        return restore.has(typo, volume) ? text + text.charAt(text.length() - 1) : text;
    }

    private void putAside(String volume) {
        Volume old = originals.get(volume);
        if (restore.oldVolumes() == OldVolumes.DELETED) {
            account.volumes.remove(old.id);
        } else if (restore.has(Mistake.ALL_TAGS_REMOVED, volume)) {
            old.tags.clear();
        } else if (restore.oldVolumes() == OldVolumes.STRIPPED) {
            String etcdKey = "k8s.io/etcd/" + old.data.etcd();
            List.of("Name", "KubernetesCluster", etcdKey, MASTER).forEach(old.tags::remove);
        }
    }
}
