package cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * In which zone a member's volumes must be. Kops runs main and events of one member on one node,
 * and a node looks for volumes in its own zone only. So all volumes of a member share one zone. No
 * name is ever derived from a zone. But where kops named members after their zones (`a` in
 * eu-central-1a), a volume that alone breaks the pattern is in the wrong zone. So is one that
 * stands alone where its snapshot's record names another zone. A node that holds a volume proves
 * that the member moved.
 */
final class MemberZones {
    private record Sighting(String member, Volume volume, boolean isWhereNodeIs, boolean isMixed) {
        boolean isOf(Volume other) {
            return volume.id().equals(other.id());
        }

        boolean isNamedAfterZone() {
            return MemberZones.isNamedAfterZone(member, volume);
        }
    }

    private final List<Sighting> sightings = new ArrayList<>();

    /**
     * @param isWhereNodeIs whether the member's node holds it, or waits for it in the same zone
     * @param isMixed whether the only node of its zone holds it beside a volume of another member.
     *     One of the two is not what its tag says, so neither tells where other volumes belong
     */
    void saw(String member, Volume volume, boolean isWhereNodeIs, boolean isMixed) {
        sightings.add(new Sighting(member, volume, isWhereNodeIs, isMixed));
    }

    /**
     * @param recorded the zone on the record of the snapshot that the volume came from
     */
    boolean isWrong(String member, Volume volume, Optional<String> recorded) {
        Set<String> proven = new HashSet<>();
        int here = 0;
        int elsewhere = 0;
        for (Sighting seen : sightings) {
            if (!seen.member.equals(member) || seen.isMixed && !seen.isOf(volume)) {
                continue;
            }
            if (seen.isWhereNodeIs && seen.isOf(volume)) {
                return false;
            }
            if (seen.isWhereNodeIs) {
                proven.add(seen.volume.zone());
            }
            if (seen.volume.zone().equals(volume.zone())) {
                here++;
            } else {
                elsewhere++;
            }
        }
        if (proven.size() == 1) {
            return !proven.contains(volume.zone());
        }
        boolean leftRecord = recorded.isPresent() && !recorded.get().equals(volume.zone());
        if (here == 1 && leftRecord) {
            return true;
        }
        boolean isTie = elsewhere > 0 && elsewhere == here;
        return elsewhere > here
                || breaksPattern(member, volume)
                || isTie && !keepsPattern(member, volume);
    }

    /** Whether all other volumes show the pattern, and this one does not. */
    private boolean breaksPattern(String member, Volume volume) {
        List<Sighting> others = othersThan(volume);
        boolean isPattern =
                others.size() >= 2 && others.stream().allMatch(Sighting::isNamedAfterZone);
        return isPattern && !isNamedAfterZone(member, volume);
    }

    private boolean keepsPattern(String member, Volume volume) {
        List<Sighting> others = othersThan(volume);
        others.removeIf(other -> !other.isNamedAfterZone());
        return others.size() >= 2 && isNamedAfterZone(member, volume);
    }

    private List<Sighting> othersThan(Volume volume) {
        List<Sighting> others = new ArrayList<>(sightings);
        others.removeIf(seen -> seen.isOf(volume));
        return others;
    }

    private static boolean isNamedAfterZone(String member, Volume volume) {
        String letter = member.split("-", 2)[0];
        boolean endsWithIt = letter.length() == 1 && volume.zone().endsWith(letter);
        return endsWithIt || volume.zone().equals(member);
    }
}
