package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import nodes.ControlPlane;
import nodes.Disk;
import nodes.EtcdData;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import practice.World;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One outage in the model, with an operator who confirms the plan. */
abstract class ModelFixture {
    @TempDir Path home;
    ModelOutage outage;

    void start(String members, String set, String backup) {
        start(members, set, backup, Load.QUIET);
    }

    void start(String members, String set, String backup, Load load) {
        String faults = "%s set=%s backup=%s damage=DATABASE".formatted(members, set, backup);
        outage = new ModelOutage(Combination.parse(faults), home, load);
    }

    @AfterEach
    void close() {
        if (outage != null) {
            outage.close();
        }
    }

    void backUp(EtcdData data, Instant at) {
        Stream.of(ControlPlane.backup(data, at)).forEach(outage.account.cloud()::put);
    }

    /** Stores it as inspect-snapshot --export would, and returns its name. */
    String export(EtcdData data, Instant at, int number) {
        String name = "0-kept-" + at + "-" + number;
        for (World.StoredObject file : ControlPlane.backup(data, at)) {
            String key = file.key().replace(at + "-000001", name);
            outage.account.cloud().put(new World.StoredObject(file.bucket(), key, file.text(), at));
        }
        return name;
    }

    String[] confirming(String... options) {
        return RestoreFixture.with(options, "--yes", "--plan", outage.recover(options).planId());
    }

    Harness.Ran confirm(String... options) {
        return outage.recover(confirming(options));
    }

    void assertRecovers(int keys) {
        confirm().mustEnd("done", 0);
        assertEquals(Combination.keys(keys), outage.keys());
    }

    /** The table, with its wrapped lines joined. */
    String screen() {
        return outage.recover("-o", "table").out().replaceAll("\\s+", " ");
    }

    void change(String member, UnaryOperator<EtcdData> edit) {
        disk(member).change(edit);
    }

    Disk disk(String member) {
        return outage.volumes.disk(RecoverFixture.main(member));
    }

    void delete(String volume) {
        outage.account.ec2().detachVolume(request -> request.volumeId(volume));
        outage.account.deleteVolumes(List.of(volume));
    }
}
