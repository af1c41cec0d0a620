package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import practice.World;
import practice.Worlds;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;

/** Outages that only a rebuild ends, and the checks of its result. */
abstract class RebuildFixture extends DisksFixture {
    static final World SURVIVOR = THREE.without(main("b")).without(main("c"));
    static final World NO_VOLUME = SURVIVOR.without(main("a"));
    static final World.StoredObject DATA = object("/main/.*/etcd.backup.gz");
    static final String BACKUP = DATA.key().split("/")[4];

    static World.StoredObject object(String keyEnd) {
        return THREE.objects().stream().filter(o -> o.key().matches(".*" + keyEnd)).findAny().get();
    }

    static World with(World world, World.StoredObject old, String text) {
        return world.withoutObjects(old.url())
                .plus(new World.StoredObject(old.bucket(), old.key(), text, old.at()));
    }

    Set<String> tokensOfMain() {
        return disks.volumes("main").stream()
                .map(volume -> disks.tokens.get(volume.id()))
                .collect(Collectors.toSet());
    }

    void assertRestored() {
        assertEquals(1, tokensOfMain().size());
        assertNotEquals(Set.of(NodesWithDisks.OLD), tokensOfMain());
        assertEquals(Set.of(), disks.stoppedApiServers);
    }

    void startWithOnlyASnapshotSet() {
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        start(NO_VOLUME.plus(Worlds.set("night-1", THREE, yesterday)));
    }
}
