package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import etcd.EtcdProgram;

import history.CopyOrder;

import inspect.ComparedPairs.Pair;
import inspect.KnownCopies.Known;
import inspect.PlainCluster.Volume;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** {@link CopyOrder} is checked against the keys, for every pair of copies of one real etcd. */
class CopyOrderKeysTest {
    @TempDir private Path folder;

    private PlainCluster cluster;
    private KnownCopies copies;

    static List<EtcdProgram> laterEtcds() {
        return InspectImagesTest.etcds().stream().skip(1).toList();
    }

    @Test
    @Tag("ci")
    void an_included_copy_has_no_other_write_with_the_oldest_etcd() throws Exception {
        check(InspectImagesTest.etcds().get(0));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("laterEtcds")
    @Tag("slow")
    void an_included_copy_has_no_other_write_with_a_later_etcd(EtcdProgram etcd) throws Exception {
        check(etcd);
    }

    @Test
    @Tag("ci")
    void the_same_holds_under_the_load_of_kubernetes_with_the_oldest_etcd() throws Exception {
        checkUnderLoad(InspectImagesTest.etcds().get(0), 1);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("laterEtcds")
    @Tag("slow")
    void the_same_holds_under_the_load_of_kubernetes_with_a_later_etcd(EtcdProgram etcd)
            throws Exception {
        checkUnderLoad(etcd, etcd.minor().hashCode());
    }

    private void check(EtcdProgram etcd) throws Exception {
        new ComparedPairs(copiesOf(etcd)).check("etcd " + etcd.version());
    }

    private void checkUnderLoad(EtcdProgram etcd, long seed) throws Exception {
        KubernetesCopies taken;
        try (PlainCluster started = new PlainCluster(folder, etcd)) {
            taken = new KubernetesCopies(started, etcd, seed);
        }
        ComparedPairs pairs = new ComparedPairs(taken.all);
        pairs.check("etcd " + etcd.version() + " under load");
        taken.lastWrites.forEach((copy, at) ->
                assertEquals(
                        Optional.of(at.truncatedTo(ChronoUnit.SECONDS)),
                        copy.position().lastWriteAt(),
                        copy::toString));
        Predicate<Pair> isLater =
                pair ->
                        taken.lastWrites
                                .get(pair.one())
                                .isAfter(taken.lastWrites.get(pair.other()).plusSeconds(15));
        assertEquals(List.of(), pairs.those(isLater.and(pair -> !pair.isPreferred())));
    }

    private List<Known> copiesOf(EtcdProgram etcd) throws Exception {
        try (PlainCluster started = new PlainCluster(folder, etcd)) {
            cluster = started;
            copies = new KnownCopies(cluster, etcd);
            copies.begin("first");
            cluster.write(40);
            Path early = copies.backup("early");
            copyStaleAndDamagedMembers();
            copyAcrossElection();

            restore("latest", copies.backup("last"));
            Path restored = writeAndCopy("shorter", 10);
            writeAndCopy("longer", 130);
            restore("twice", restored);
            writeAndCopy("shorter", 10);
            restore("older", early);
            writeAndCopy("shorter", 10);
            writeAndCopy("longer", 130);
            copies.export("longer", cluster.copy("a"), true);
            restore("idle", early);
            cluster.idle(80);
            writeAndCopy("longer", 90);
            if (!etcd.minor().equals("3.4")) {
                restore("bumped", early, "--bump-revision=1000000", "--mark-compacted");
                writeAndCopy("shorter", 10);
            }
            return copies.read();
        }
    }

    private void restore(String history, Path backup, String... options) throws Exception {
        cluster.restore(backup, options);
        copies.begin(history);
        copies.backup("before any write");
    }

    private Path writeAndCopy(String name, int writes) throws Exception {
        cluster.write(writes);
        copies.walOf(name, copies.member(name, cluster.copy("b")));
        return copies.backup(name);
    }

    private void copyStaleAndDamagedMembers() throws Exception {
        Volume old = cluster.copy("a");
        cluster.write(5);
        cluster.copy("c");
        cluster.kill(List.of("c"));
        String middle = cluster.write(25);
        copies.backup("middle");
        cluster.write(30);
        copies.walOf("stale", copies.member("stale", cluster.copy("c")));
        Volume whole = copies.member("whole", cluster.copy("a"));
        copies.export("whole", whole, true);

        Volume lagging = cluster.copy(whole);
        Files.copy(old.database(), lagging.database(), StandardCopyOption.REPLACE_EXISTING);
        copies.member("lagging database", lagging);
        copies.export("lagging database", lagging, true);
        copies.export("lagging database, without etcd", lagging, false);

        // The last readable entry is the backup's last write, and its commit is not readable.
        copies.damaged("flipped bit", edited(lagging, wal -> WalEdits.flipAfter(wal, middle)));
        copies.member("cut", edited(lagging, wal -> WalEdits.cutAfter(wal, middle)));
        copies.damaged("gap", edited(lagging, wal -> WalEdits.removeAfter(wal, old.wal())));
        copies.damaged("ahead of a flip", edited(whole, wal -> WalEdits.flipAfter(wal, middle)));
        copies.damaged("ahead of a cut", edited(whole, wal -> WalEdits.cutAfter(wal, middle)));
        cluster.start(List.of("c"));
    }

    /** The old leader's WAL is the longest, and lacks the new leader's writes. */
    private void copyAcrossElection() throws Exception {
        String deposed = cluster.strandLeader(12);
        Volume files = copies.member("deposed", cluster.copy(deposed));
        copies.walOf("deposed", files);
        copies.begin("uncommitted");
        copies.export("deposed", files, true);
        copies.begin("first");
        List<String> others = new ArrayList<>(PlainCluster.MEMBERS);
        others.remove(deposed);
        cluster.start(others);
        cluster.write(3);
        copies.member("elected", cluster.copy(others.get(0)));
    }

    private Volume edited(Volume volume, EtcdImages.Edit ofWal) throws Exception {
        Volume copy = cluster.copy(volume);
        ofWal.edit(copy.wal());
        return copy;
    }
}
