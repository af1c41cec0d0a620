package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import disk.NoDisks;

import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.NewSnapshots;
import practice.PracticeClock;
import practice.Settings;
import practice.VolumeFailure;
import practice.World;

import scripts.recovery.state.RecordFile;
import scripts.recovery.state.RecoveryRecord;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finishes the recoveries of {@code tests/released/recoveries}. */
class ReleasedRecoveriesTest extends RebuildFixture {
    private static final ObjectMapper JSON = JsonMapper.builderWithJackson2Defaults().build();

    /** The last version that kept its progress in the evidence folder, and not in a record. */
    private static final String WITHOUT_RECORD = "c8106cd-";

    /** Between the interruption and the next run. The lock has expired by then. */
    private static final Duration PAUSE = Duration.ofMinutes(10);

    private static List<String> lines(String name) throws IOException {
        String file = "tests/released/recoveries/" + name + ".jsonl";
        return Files.readAllLines(Checkout.root().resolve(file));
    }

    private static List<String> names() throws IOException {
        try (Stream<Path> files =
                Files.list(Checkout.root().resolve("tests/released/recoveries"))) {
            return files.map(file -> file.getFileName().toString().replace(".jsonl", ""))
                    .sorted()
                    .toList();
        }
    }

    static Stream<Arguments> all() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (String name : names()) {
            if (name.startsWith(WITHOUT_RECORD)) {
                String kind = name.substring(WITHOUT_RECORD.length());
                IntStream.rangeClosed(1, lines(name).size())
                        .forEach(n -> all.add(Arguments.of(kind, n)));
            }
        }
        return Kills.sample(all, 8);
    }

    static List<String> withRecord() throws IOException {
        return names().stream().filter(name -> !name.startsWith(WITHOUT_RECORD)).toList();
    }

    /** Leaves out the last line of each file, in which the recovery has ended. */
    private static List<Arguments> allOpenRecords() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (String name : withRecord()) {
            IntStream.range(1, lines(name).size()).forEach(n -> all.add(Arguments.of(name, n)));
        }
        return all;
    }

    static Stream<Arguments> openRecords() throws IOException {
        return Kills.sample(allOpenRecords(), 45);
    }

    static Stream<Arguments> openGoBacks() throws IOException {
        return Kills.sample(
                allOpenRecords().stream()
                        .filter(row -> row.get()[0].toString().endsWith("go-back"))
                        .toList(),
                24);
    }

    /** The home directory stays empty, as on a colleague's machine. */
    private RecordedState loadRecord(String name, int changes) throws IOException {
        World world = THREE;
        List<JsonNode> read = new ArrayList<>();
        for (String line : lines(name).subList(0, changes)) {
            JsonNode change = JSON.readTree(line);
            read.add(change);
            world = changed(world, change);
        }
        RecordedState state = new RecordedState(read);
        PracticeClock clock = PracticeClock.manual(state.time().plus(PAUSE));
        Settings settings = RestoreFixture.quick().clock(clock);
        if (name.endsWith("-stalled")) {
            startWithStalledSnapshots(state.withBackups(world), settings);
        } else {
            start(state.withBackups(world), settings);
        }
        state.loadInto(nodes, world, PAUSE);
        return state;
    }

    /** Pending snapshots stay at 0%. If reads were denied, recover would report that instead. */
    private void startWithStalledSnapshots(World world, Settings settings) {
        start(world, settings.snapshotTakes(Duration.ofDays(365)), new NoDisks());
        account.cloud()
                .newSnapshots(new NewSnapshots(Duration.ZERO, VolumeFailure.Snapshot.WORKS, false));
    }

    /** Returns the options with which the recovery was begun. */
    private String[] load(String kind, int changes) throws IOException {
        World world = THREE;
        ObjectNode state = JSON.createObjectNode();
        for (String line : lines(WITHOUT_RECORD + kind).subList(0, changes)) {
            ObjectNode change = (ObjectNode) JSON.readTree(line);
            state.setAll(change);
            world = changed(world, change);
        }
        Instant later = Instant.parse(state.get("time").asString()).plus(PAUSE);
        start(world, RestoreFixture.quick().clock(PracticeClock.manual(later)));
        for (Map.Entry<String, JsonNode> disk : state.get("disks").properties()) {
            loadDisk(kind, world.volume(disk.getKey()), disk.getValue());
        }
        RecordedState.loadStopped(
                nodes, state.get("stopped_managers"), state.get("stopped_api_servers"));
        Path folder = Files.createDirectory(home.resolve(state.get("folder").asString()));
        JSON.writeValue(folder.resolve("recover-state.json").toFile(), state.get("incident"));
        if (kind.equals("go-back")) {
            nodes.watcher().assumeGoBack();
        }
        return JSON.treeToValue(state.get("command"), String[].class);
    }

    private static World changed(World before, JsonNode change) throws IOException {
        World world = before;
        for (JsonNode id : change.path("deleted")) {
            world = world.without(id.asString());
        }
        for (JsonNode json : change.path("volumes")) {
            World.Volume volume = JSON.treeToValue(json, World.Volume.class);
            boolean exists = world.volumes().stream().anyMatch(v -> v.id().equals(volume.id()));
            world = exists ? world.withVolume(volume.id(), old -> volume) : world.plus(volume);
        }
        for (JsonNode json : change.path("snapshots")) {
            World.Snapshot snapshot = JSON.treeToValue(json, World.Snapshot.class);
            boolean exists = world.snapshots().stream().anyMatch(s -> s.id().equals(snapshot.id()));
            world = (exists ? world.withoutSnapshot(snapshot.id()) : world).plus(snapshot);
        }
        return world;
    }

    /** These files record no keys. A member that was restored next to a survivor has caught up. */
    private void loadDisk(String kind, World.Volume volume, JsonNode recorded) {
        String state = recorded.get("state").asString();
        List<String> oldKeys =
                volume.snapshotId().isEmpty() || kind.equals("restore-volumes")
                        ? ALL_KEYS
                        : BACKED_UP;
        RecordedState.loadDisk(
                nodes,
                volume,
                recorded,
                token ->
                        Optional.of(token.equals(OLD) ? oldKeys : BACKED_UP)
                                .filter(any ->
                                        !state.isEmpty()
                                                || recorded.get("staged").toString().contains(token)
                                                        && !token.isEmpty()));
        if (disk(volume.id()).started.contains(OLD) && !state.isEmpty() && !state.equals(OLD)) {
            disk(volume.id()).statesBefore.put(state, RecordedState.state(OLD));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("all")
    void the_same_command_finishes_it(String kind, int changes) throws IOException {
        recover(load(kind, changes)).mustEnd("done", 0);

        switch (kind) {
            case "go-back" -> SimulatedNodes.ETCDS.forEach(this::assertWentBack);
            case "s3-backup", "restore-and-bump" -> assertWentBack("main");
            default -> assertNoKeyLost("main");
        }
        assertTrue(recover().json().get("unfinished").isNull());
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"11, false", "12, true"})
    void without_its_option_a_go_back_continues_only_after_a_switch(int changes, boolean isSwitched)
            throws IOException {
        load("go-back", changes);

        recover("--yes").mustEnd("done", 0);

        SimulatedNodes.ETCDS.forEach(isSwitched ? this::assertWentBack : this::assertNoKeyLost);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {12, 13, 14})
    void another_machine_aborts_a_go_back_from_the_state_files(int changes) throws IOException {
        load("go-back", changes);
        changeMachine();

        recover("--abort", "--yes").mustEnd("done", 0);

        assertAborted();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {12, 13, 14})
    void another_machine_finishes_the_switch_that_the_state_files_show(int changes)
            throws IOException {
        load("go-back", changes);
        changeMachine();

        confirmWhatIsProposed();

        assertWentBack("main");
        assertNoKeyLost("events");
    }

    @Tag("ci")
    @Test
    void a_damaged_incident_file_is_named() throws IOException {
        load("go-back", 11);
        Path file = home.resolve("incident-2026-12-20-030000/recover-state.json");
        Files.writeString(file, Files.readString(file).substring(0, 200));

        Harness.Ran ran = recover("--abort", "--yes").mustEnd("done", 0);

        assertTrue(ran.out().contains(file + " is damaged"), ran.shown());
        assertAborted();
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("openRecords")
    void the_same_command_finishes_a_record(String name, int changes) throws IOException {
        RecordedState state = loadRecord(name, changes);
        String[] command = JSON.treeToValue(state.latest("command"), String[].class);

        Harness.Ran ran = recover(command).mustEnd("done", 0);

        assertRecordWasContinued(ran);
        switch (name.substring(name.indexOf('-') + 1)) {
            case "go-back" -> {
                SimulatedNodes.ETCDS.forEach(this::assertWentBack);
                assertLeadsBack(ran);
            }
            case "s3-backup", "restore-and-bump" -> {
                assertWentBack("main");
                assertNoKeyLost("events");
            }
            case "abort" -> assertAborted();
            case "remount" -> assertRepairedWith(Set.of(main("a"), main("b"), main("c")));
            case "retire", "stalled" -> assertRepairedWith(Set.of(main("a")));
            default -> SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
        }
        assertTrue(recover().json().get("unfinished").isNull());
    }

    /** No key is lost, and of main's original volumes exactly these have a discovery tag. */
    private void assertRepairedWith(Set<String> kept) {
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
        nodes.members("main").forEach(member -> assertEquals(Optional.empty(), member.failure()));
        for (String id : List.of(main("a"), main("b"), main("c"))) {
            boolean isTagged = account.now().volume(id).tags().containsKey("k8s.io/etcd/main");
            assertEquals(kept.contains(id), isTagged, id);
        }
    }

    /** recover can often finish without the record, which would hide that it is unreadable. */
    private void assertRecordWasContinued(Harness.Ran ran) throws IOException {
        assertFalse(ran.out().contains("RECORD_DAMAGED"), ran.shown());
        String stored = nodes.stored.records.get(nodes.member("main", "a").node());
        RecoveryRecord record = RecordFile.decode(Base64.getDecoder().decode(stored));
        assertEquals(Optional.of("operator@laptop"), record.operator(), ran.shown());
        assertTrue(record.hasEnded(), ran.shown());
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("openGoBacks")
    void a_recorded_go_back_is_aborted_until_its_data_has_served(String name, int changes)
            throws IOException {
        if (loadRecord(name, changes).hasNewDataServed()) {
            recover("--abort").mustEnd("refused", 20);
            assertEquals("", calls());
            return;
        }

        recover(confirming("--abort")).mustEnd("done", 0);

        assertAborted();
        assertTrue(recover().json().get("unfinished").isNull());
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("withRecord")
    void a_record_that_has_ended_leaves_nothing_to_do(String name) throws IOException {
        loadRecord(name, lines(name).size());

        Harness.Ran ran = recover();

        assertFalse(ran.out().contains("RECORD_DAMAGED"), ran.shown());
        assertTrue(ran.json().get("unfinished").isNull(), ran.shown());
        assertEquals(List.of(), ran.texts("planned_steps", "does"), ran.shown());
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "5219737-go-back, 22",
        "5219737-restore-and-bump, 15",
        "5219737-abort, 2",
        "6b1dfda-remount, 4",
        "6b1dfda-retire, 8",
        "62497ed-damaged-member, 3",
        "547283c-stalled, 1",
        "af995b8-stalled, 1",
        "ce119820-rejoin, 12",
        "ce119820-rejoin, 15",
        "ce119820-restore-volumes, 13",
        "ce119820-restore-volumes, 17",
        "ce119820-s3-backup, 15",
        "8625c4a7-rejoin, 12",
        "8625c4a7-current-survivor, 11"
    })
    void a_sample_of_the_records_is_finished(String name, int changes) throws IOException {
        the_same_command_finishes_a_record(name, changes);
    }

    @Tag("ci")
    @Test
    void a_restore_of_volumes_is_finished_once_a_switch_fits() throws IOException {
        RecordedState state = loadRecord("8625c4a7-restore-volumes", 12);
        String[] command = JSON.treeToValue(state.latest("command"), String[].class);
        long free = nodes.volumes.freeKib;
        nodes.volumes.freeKib = 1000;
        assertTrue(recover(command).mustEnd("partial", 21).err().contains("MiB free"));

        nodes.volumes.freeKib = free;
        recover(command).mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Tag("ci")
    @Test
    void a_recorded_go_back_is_aborted_between_its_switches() throws IOException {
        a_recorded_go_back_is_aborted_until_its_data_has_served("5219737-go-back", 25);
    }
}
