package cluster;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import account.Instance;
import account.Snapshot;
import account.Volume;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import practice.World;
import support.TruthTable;
import support.TruthTableRow;

/**
 * The truth table without a command and without a call. It takes milliseconds, so that {@code tests/bench/pit} can try many
 * mistakes.
 */
public class DecisionsTest {
    public static Stream<TruthTableRow> rows() {
        return TruthTable.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void the_decisions_alone_keep_every_row_of_the_truth_table(TruthTableRow row) {
        row.checkDecisions(facts(row.world()));
    }

    /** What EC2 would say of this account. */
    public static Facts facts(World world) {
        List<Volume> volumes = world.volumes().stream().map(v -> new Volume(v.id(), v.state(), v.zone(), v.createdAt(),
                v.sizeGib(), v.type(), v.iops(), v.throughput(), v.encrypted(), v.kmsKeyId(), v.snapshotId(),
                v.attachedTo().isEmpty() ? List.of()
                        : List.of(new Volume.Attachment(v.attachedTo(), v.device(), "attached", v.createdAt())),
                v.tags())).toList();
        List<Instance> instances = world.instances().stream().map(i -> new Instance(i.id(), i.state(), i.zone(), i.rootDevice(),
                "123456789012", i.tags(), i.launchedAt())).toList();
        List<Snapshot> snapshots = world.snapshots().stream().map(s -> new Snapshot(s.id(), s.volumeId(), s.state(), 100,
                s.startAt(), s.sizeGib(), s.encrypted(), s.kmsKeyId(), s.storageTier(), "123456789012", s.tags())).toList();
        return new Facts(volumes, byId(instances, Instance::id), byId(snapshots, Snapshot::id));
    }

    private static <T> Map<String, T> byId(List<T> all, Function<T, String> id) {
        return all.stream().collect(Collectors.toMap(id, one -> one));
    }
}
