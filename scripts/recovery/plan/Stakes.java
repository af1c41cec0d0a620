package scripts.recovery.plan;

import image.ClusterIdentity;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.ListedCopy.Standing;
import scripts.recovery.copies.Selection;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Rebuild;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which data of main a plan keeps, and which copies have writes that it gives up. */
public record Stakes(RecoveryPlan plan) {
    public static final String ETCD = ClusterIdentity.ETCD;

    /** No more fit on the screen above the prompt, and each one is read in full. */
    public static final int MOST_RIVALS = 3;

    /**
     * A copy with other writes.
     *
     * @param copy empty unless the plan has ranked it
     */
    public record Rival(ListedCopy listed, Optional<DataCopy> copy) {
        public String name() {
            return copy.map(DataCopy::name).orElse(listed.name());
        }

        /** Whether --to can restore it. */
        public boolean isChoice() {
            return copy.map(DataCopy::isRead).orElse(listed.message().hint().contains("--to "));
        }
    }

    /** Empty unless the plan has ranked the copies. */
    public Optional<DataCopy> kept() {
        return plan.strategy().selection(ETCD).flatMap(Selection::used);
    }

    /** Empty unless the members are switched to other data. */
    public Optional<Rebuild> restore() {
        return plan.strategy().rebuild(ETCD).filter(Rebuild::restoresBackup);
    }

    public boolean goesBack() {
        return restore().filter(Rebuild::isGoBack).isPresent();
    }

    /** The member with the newest of the data that the plan finds. */
    public Optional<MemberDisk> present() {
        String token = restore().map(Rebuild::token).orElse("");
        String target = restore().map(rebuild -> rebuild.data().name()).orElse("");
        return plan.now().disks(ETCD, disk -> disk.is(MemberDisk.Kind.MEMBER)).stream()
                .filter(disk -> disk.node().isPresent())
                .filter(disk -> token.isEmpty() || disk.starts(token))
                .filter(disk -> disk.serves(ETCD) || !disk.volumeId().equals(target))
                .max(
                        Comparator.comparing((MemberDisk disk) -> disk.serves(ETCD))
                                .thenComparing(disk -> disk.leastRevision(ETCD).orElse(0)));
    }

    /** Best first. The best snapshot of a snapshot set stands for the others. */
    public List<Rival> rivals() {
        List<DataCopy> ranked =
                plan.strategy().selection(ETCD).stream()
                        .flatMap(selection -> selection.ranking().copies().stream())
                        .toList();
        Map<String, Rival> rivals = new LinkedHashMap<>();
        plan.copies().only(List.of(ETCD)).excluded().stream()
                .map(listed -> new Rival(listed, among(ranked, listed.name())))
                .filter(Stakes::hasOtherWrites)
                .sorted(
                        Comparator.comparing(
                                it -> it.copy.map(ranked::indexOf).orElse(ranked.size())))
                .forEach(it ->
                        rivals.putIfAbsent(
                                it.copy.map(copy -> copy.data().name()).orElse(it.name()), it));
        return List.copyOf(rivals.values());
    }

    private static boolean hasOtherWrites(Rival rival) {
        return rival.listed.is(Standing.AHEAD)
                || rival.listed.is(Standing.UNREAD)
                        && rival.copy.filter(DataCopy::isRead).isPresent();
    }

    private static Optional<DataCopy> among(List<DataCopy> ranked, String name) {
        return ranked.stream()
                .filter(copy -> copy.name().equals(name))
                .min(Comparator.comparing(copy -> !copy.isRead()));
    }
}
