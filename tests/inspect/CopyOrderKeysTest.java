package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.CopyOrder;
import cluster.Position;

import etcd.EtcdProgram;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** {@link CopyOrder} is checked against the keys, for every pair of copies of one real etcd. */
class CopyOrderKeysTest {
    /** The histories whose numbers can fit each other, as {@link CopyOrder} explains. */
    private static final Set<Set<String>> LOOK_ALIKE =
            Set.of(
                    Set.of("latest", "twice"),
                    Set.of("latest", "older"),
                    Set.of("twice", "older"),
                    Set.of("first", "idle"),
                    Set.of("uncommitted", "idle"),
                    Set.of("uncommitted", "first"));

    /** The entries that an export's etcd adds can hide as many writes of a member. */
    private static final int HIDDEN_BY_EXPORT = 4;

    @TempDir private Path folder;

    private PlainCluster cluster;
    private KnownCopies copies;

    private record Pair(Known one, Known other) {
        CopyOrder order() {
            return CopyOrder.of(one.position(), other.position());
        }

        boolean isOfOneHistory() {
            return one.history().equals(other.history());
        }

        boolean isWrong() {
            return switch (order()) {
                case INCLUDES -> !one.hasEveryWriteOf(other);
                case IS_INCLUDED -> !other.hasEveryWriteOf(one);
                case CANNOT_TELL -> false;
            };
        }

        boolean canLookLikeOneHistory() {
            if (isOfOneHistory()) {
                return false;
            }
            boolean hasRevisions =
                    one.position().revision().isPresent()
                            && other.position().revision().isPresent();
            return !hasRevisions || LOOK_ALIKE.contains(Set.of(one.history(), other.history()));
        }

        boolean prefersFewerWrites() {
            boolean isExport = other.position().sign() == Position.Sign.EXPORTED;
            int more = one.keys().size() - other.keys().size();
            return more > (isExport ? HIDDEN_BY_EXPORT : 0)
                    && !CopyOrder.isPreferred(one.position(), other.position());
        }

        @Override
        public String toString() {
            return "\n" + one + "\n  " + order() + " " + other;
        }
    }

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

    private void check(EtcdProgram etcd) throws Exception {
        List<Known> all = copiesOf(etcd);
        List<Pair> pairs = new ArrayList<>();
        all.forEach(one -> all.forEach(other -> pairs.add(new Pair(one, other))));
        pairs.removeIf(pair -> pair.one == pair.other);
        List<Pair> wrong = those(pairs, Pair::isWrong);
        List<Pair> related = those(pairs, Pair::isOfOneHistory);
        List<Pair> open = those(related, pair -> pair.order() == CopyOrder.CANNOT_TELL);
        System.out.printf(
                "etcd %s: %d copies, %d pairs, %d wrong; of one history %d, undecided %d%n",
                etcd.version(),
                all.size(),
                pairs.size(),
                wrong.size(),
                related.size(),
                open.size());

        assertEquals(List.of(), those(wrong, pair -> !pair.canLookLikeOneHistory()));
        assertTrue(open.size() * 10 <= related.size(), open::toString);
        assertEquals(List.of(), those(related, Pair::prefersFewerWrites));
    }

    private static List<Pair> those(List<Pair> pairs, Predicate<Pair> claim) {
        return pairs.stream().filter(claim).toList();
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
