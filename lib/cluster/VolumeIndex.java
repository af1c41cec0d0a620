package cluster;

import account.Volume;

import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The volumes of {@link Facts}. Rules look them up once for every snapshot. */
final class VolumeIndex extends AbstractList<Volume> {
    private final List<Volume> all;
    private final Map<String, Volume> byId = new HashMap<>();
    private final Map<String, List<Volume>> bySource;

    private VolumeIndex(List<Volume> volumes) {
        all = List.copyOf(volumes);
        all.forEach(volume -> byId.putIfAbsent(volume.id(), volume));
        bySource = all.stream().collect(Collectors.groupingBy(Volume::snapshot));
    }

    static VolumeIndex of(List<Volume> volumes) {
        return volumes instanceof VolumeIndex index ? index : new VolumeIndex(volumes);
    }

    Optional<Volume> withId(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    List<Volume> createdFrom(String source) {
        return List.copyOf(bySource.getOrDefault(source, List.of()));
    }

    @Override
    public boolean contains(Object other) {
        return other instanceof Volume volume
                && (volume.equals(byId.get(volume.id())) || all.contains(volume));
    }

    @Override
    public Volume get(int position) {
        return all.get(position);
    }

    @Override
    public int size() {
        return all.size();
    }
}
