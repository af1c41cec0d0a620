package restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static support.RestoreFixture.C;

import account.Volume;

import cluster.Content;
import cluster.DecisionsTest;
import cluster.Facts;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.World;
import practice.Worlds;

import restore.RestoreRequest.Stage;

import sets.SnapshotSets;

import support.TruthTable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Both stages of a restore, after kops has replaced two lost volumes with blank ones. */
class QuickStagesTest {
    private static final Instant NOW = Instant.now();
    private static final String SURVIVOR = TruthTable.vol("main", "a");
    private static final Map<String, Content> INTACT =
            Map.of(SURVIVOR, new Content(Content.Kind.SOUND, "1"));

    private static Facts afterKopsUpdate() {
        World world = Worlds.named("three-masters");
        world = world.plus(Worlds.set("s1", world, NOW.minusSeconds(3600)));
        Map<String, Content> contents = new HashMap<>(INTACT);
        for (String member : List.of("b", "c")) {
            World.Volume lost = world.volume(TruthTable.vol("main", member));
            String blank = Worlds.id("vol", "blank " + member);
            world =
                    world.without(lost.id())
                            .plus(lost.id(blank).detached().createdAt(NOW.minusSeconds(30)));
            contents.put(blank, new Content(Content.Kind.BLANK, ""));
        }
        return DecisionsTest.facts(world.withVolume(SURVIVOR, World.Volume::detached))
                .withContents(contents);
    }

    private static Restore accepted(Facts facts, Stage stage) {
        Proposal proposal =
                new Proposals(facts, C, SnapshotSets.withOtherTools(C, facts, Optional.empty()))
                        .ofSet("s1", Set.of("main"), stage);
        assertEquals(List.of(), proposal.refusals());
        return proposal.restore().orElseThrow();
    }

    private static Volume started(Volume v) {
        if (!v.isTaggedFor("main")) {
            return v;
        }
        String node = Worlds.instanceId(C, v.zone().substring(v.zone().length() - 1));
        List<Volume.Attachment> attached =
                List.of(new Volume.Attachment(node, "/dev/xvdu", "attached", NOW));
        return new Volume(
                v.id(),
                "in-use",
                v.zone(),
                v.createdAt(),
                v.sizeGib(),
                v.type(),
                v.iops(),
                v.throughput(),
                v.encrypted(),
                v.kmsKey(),
                v.snapshot(),
                attached,
                v.tags());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "29, true", "29, false", "600, true"})
    void the_second_stage_continues_after_creating_its_volume(int seconds, boolean inspects) {
        Facts lost = afterKopsUpdate();
        Facts restored = accepted(lost, Stage.QUORUM).after(lost, NOW);
        // --inspect does not read retired volumes, so they are no longer known to be blank.
        Facts serving =
                restored.withVolumes(
                                restored.volumes().stream().map(QuickStagesTest::started).toList())
                        .withContents(inspects ? INTACT : Map.of());

        Restore rest = accepted(serving, Stage.REST);
        Restore.NewVolume last = rest.newVolumes().values().iterator().next();
        List<Volume> midway = new ArrayList<>(serving.volumes());
        midway.add(last.spec().volume("vol-last", NOW.plusSeconds(seconds), last.tags()));
        assertEquals(
                rest.plan().id(), accepted(serving.withVolumes(midway), Stage.REST).plan().id());
    }
}
