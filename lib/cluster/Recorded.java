package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Whose data a volume holds, as snapshots recorded that were taken of it. So a volume is known
 * again that has lost its tags, or has another member's.
 */
final class Recorded {
    /** A member of a kops cluster. */
    record Owner(String cluster, Membership member) {}

    /**
     * @param unusedIn the snapshot set that saved the volume, if it was not attached then
     */
    private record Last(String volume, Instant at, Optional<String> unusedIn) {}

    /** By volume, the snapshot sets that have its data. */
    private final Map<String, Set<String>> sets;

    private final Map<String, Set<Owner>> ownersOf = new HashMap<>();

    /** The volumes whose Name said at the time what the record says. */
    private final Set<String> confirmed;

    private final Map<Owner, Last> last = new HashMap<>();

    /** By volume, where it is or was. */
    private final Map<String, String> zones;

    Recorded() {
        sets = new HashMap<>();
        confirmed = new HashSet<>();
        zones = new HashMap<>();
    }

    /** Shares with the other one all that {@link #addCopy} does not change. */
    Recorded(Recorded other) {
        sets = other.sets;
        confirmed = other.confirmed;
        zones = other.zones;
        ownersOf.putAll(other.ownersOf);
        last.putAll(other.last);
    }

    void add(Snapshot snapshot, SnapshotRecord record) {
        if (record.cluster().isEmpty() || record.membership().isEmpty()) {
            return;
        }
        Membership member = record.membership().get();
        Owner owner = new Owner(record.cluster().get(), member);
        String volume = snapshot.source();
        Optional<VolumeName> name = VolumeName.of(snapshot);
        if (name.isPresent()) {
            if (!name.get().membership().equals(member)) {
                return; // the tags were wrong then, and the record repeats one of them
            }
            confirmed.add(volume);
        }
        record.zone().ifPresent(zone -> zones.put(volume, zone));
        ownersOf.computeIfAbsent(volume, id -> new HashSet<>()).add(owner);
        // A volume that was made anew is none in which the member's data goes on.
        if (!SnapshotRecord.hidesItsAge(snapshot) && !SnapshotRecord.isMaybeEmpty(snapshot)) {
            record.set().ifPresent(sets.computeIfAbsent(volume, id -> new HashSet<>())::add);
            Optional<String> unusedIn =
                    record.set().filter(set -> snapshot.tags().containsKey(OwnTags.AT_REST));
            last.merge(owner, new Last(volume, snapshot.startAt(), unusedIn), Recorded::later);
        }
    }

    /**
     * The volume was made of another one, and may have been used in its place, in the same zone.
     */
    void addCopy(Volume copy, String source) {
        Optional<Owner> owner = ownerOf(source);
        boolean isElsewhere = !zones.getOrDefault(source, copy.zone()).equals(copy.zone());
        if (owner.isPresent() && !isElsewhere) {
            ownersOf.put(copy.id(), Set.of(owner.get()));
            last.merge(
                    owner.get(),
                    new Last(copy.id(), copy.createdAt(), Optional.empty()),
                    Recorded::later);
        }
    }

    private static Last later(Last one, Last other) {
        return other.at.isAfter(one.at) ? other : one;
    }

    /** The member; empty where snapshots recorded none, or several. */
    Optional<Owner> ownerOf(String volume) {
        Set<Owner> owners = ownersOf.getOrDefault(volume, Set.of());
        return owners.size() == 1 ? Optional.of(owners.iterator().next()) : Optional.empty();
    }

    boolean isConfirmed(Volume volume) {
        return confirmed.contains(volume.id());
    }

    /**
     * Whether no snapshot shows another volume in the place of this one since. An unattached volume
     * in the same set has not replaced it, because the order within a set is random.
     */
    boolean isLast(Volume volume) {
        Optional<Last> seen = ownerOf(volume.id()).map(last::get);
        Set<String> savedIn = sets.getOrDefault(volume.id(), Set.of());
        boolean isTied = seen.flatMap(Last::unusedIn).filter(savedIn::contains).isPresent();
        return isTied || seen.isPresent() && seen.get().volume.equals(volume.id());
    }
}
