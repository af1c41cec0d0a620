package scripts.recovery.copies;

import account.MemberSnapshot;
import account.Snapshot;
import account.SnapshotRecord;

import cluster.Clusters;
import cluster.EtcdCluster;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.VolumeRepair;

import sets.DeletedData;

import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Every copy of one etcd cluster's data that the listings show. Nothing is read for it, and nothing
 * is left out because it is damaged or cannot be restored.
 */
public record Inventory(String etcd, Observation now) {
    /** Newest first. */
    public List<Item> items() {
        List<Item> items = new ArrayList<>(volumes());
        items.addAll(snapshots());
        for (Rebuild.Data backup : backups()) {
            Instant time = Instant.ofEpochMilli(backup.at());
            items.add(new Item(Item.Type.S3_BACKUP, backup.name(), "", "", time));
        }
        items.addAll(trashcans());
        recycleBin().forEach(deleted -> items.add(itemOf(deleted)));
        items.sort(Comparator.comparing(Item::time).reversed());
        return items;
    }

    /** Including the spare and retired ones, and those that were deleted after they had failed. */
    private List<Item> volumes() {
        Map<String, String> members = membersByVolume();
        for (VolumeRepair repair : now.record().of(etcd).volumeRepairs()) {
            members.putIfAbsent(repair.volume(), "");
        }
        List<Item> items = new ArrayList<>();
        members.forEach(
                (id, member) -> items.add(new Item(Item.Type.VOLUME, id, member, id, Instant.MAX)));
        return items;
    }

    private Map<String, String> membersByVolume() {
        Map<String, String> members = new LinkedHashMap<>();
        for (EtcdCluster.Claim claim : now.etcd(etcd).claims()) {
            members.putIfAbsent(claim.volume().id(), claim.member());
        }
        return members;
    }

    /** Newest first, whoever took them. A failed snapshot has no contents. */
    public List<Item> snapshots() {
        Map<String, String> members = membersByVolume();
        List<Item> found = new ArrayList<>();
        Set<String> taggedIds = new HashSet<>();
        for (MemberSnapshot tagged : new Clusters(now.facts()).memberSnapshots(now.cluster())) {
            taggedIds.add(tagged.snapshot().id());
            if (tagged.member().etcd().equals(etcd)) {
                String member = tagged.member().member();
                found.add(itemOf(tagged.snapshot(), member));
                members.putIfAbsent(tagged.snapshot().source(), member);
            }
        }
        for (EtcdCluster.Claim claim : now.etcd(etcd).claims()) {
            now.facts()
                    .sourceOf(claim.volume())
                    .ifPresent(id -> members.putIfAbsent(id, claim.member()));
        }
        members.remove(SnapshotRecord.OF_COPY);
        members.forEach((volume, member) ->
                now.facts().snapshotsOf(volume).stream()
                        .filter(snapshot -> !taggedIds.contains(snapshot.id()))
                        .forEach(snapshot -> found.add(itemOf(snapshot, member))));
        return found.stream()
                .filter(item -> !snapshot(item).isFailed())
                .sorted(Comparator.comparing(Item::time).reversed().thenComparing(Item::name))
                .toList();
    }

    private static Item itemOf(Snapshot snapshot, String member) {
        String volume = snapshot.source();
        return new Item(Item.Type.SNAPSHOT, snapshot.id(), member, volume, snapshot.startAt());
    }

    private static Item itemOf(DeletedData data) {
        return data.isVolume()
                ? new Item(Item.Type.DELETED_VOLUME, data.id(), "", "", data.time())
                : new Item(
                        Item.Type.DELETED_SNAPSHOT,
                        data.id(),
                        data.member(),
                        data.deleted().source(),
                        data.time());
    }

    public Snapshot snapshot(Item item) {
        return now.facts().snapshots().get(item.name());
    }

    /** Newest first. A kept copy counts only once etcd-manager has deleted the original. */
    public List<Rebuild.Data> backups() {
        List<String> names = now.store(etcd).map(BackupStore::backups).orElse(List.of());
        List<Rebuild.Data> backups = new ArrayList<>();
        for (String name : names) {
            boolean isDuplicate =
                    name.startsWith(BackupStore.KEPT)
                            && names.contains(name.substring(BackupStore.KEPT.length()));
            if (!isDuplicate) {
                dataOfBackup(name).ifPresent(backups::add);
            }
        }
        Collections.reverse(backups);
        return backups;
    }

    /** Empty if the name has no time. */
    public Optional<Rebuild.Data> dataOfBackup(String name) {
        String url = now.store(etcd).orElseThrow().url() + "/" + name;
        return BackupStore.time(name).map(at -> new Rebuild.Data(name, at.toEpochMilli(), url));
    }

    List<Item> trashcans() {
        List<Item> items = new ArrayList<>();
        for (Trashed data : now.trashed(etcd)) {
            for (MemberDisk disk : now.disks(etcd, each -> each.has(data))) {
                items.add(
                        new Item(
                                Item.Type.TRASHCAN,
                                disk.nameOf(data),
                                disk.member(),
                                disk.volumeId(),
                                data.movedAt()));
            }
        }
        return items;
    }

    /** A reset leaves a trashcan, or only a new data directory if the old one was deleted. */
    boolean mayHaveResetBetween(Item older, Item newer) {
        return Stream.concat(
                        trashcans().stream().map(Item::time),
                        now.oldestDataDirectory(etcd).stream())
                .anyMatch(time -> time.isAfter(older.time()) && !time.isAfter(newer.time()));
    }

    List<DeletedData> recycleBin() {
        return now.recycleBin().all().stream().filter(data -> data.mayBeOf(etcd)).toList();
    }
}
