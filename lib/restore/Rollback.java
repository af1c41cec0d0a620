package restore;

import cluster.EtcdTag;
import cluster.Facts;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.Membership;
import cluster.OwnTags;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.Trace;
import cluster.Volume;
import cluster.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rolls a restore back. First every new volume loses its live tags. Then every old volume gets back
 * all tags that it had. Interrupted anywhere, the same command finishes the rest.
 */
public final class Rollback {
    private final Ledger ledger;
    private final String restore;
    private final List<Trace> made = new ArrayList<>();
    private final List<Trace> retired = new ArrayList<>();

    /**
     * @param etcds only these etcd clusters; empty: all of the restore
     */
    public Rollback(Facts facts, String cluster, String restore, Set<String> etcds) {
        this(Ledger.of(facts, cluster), restore, etcds);
    }

    Rollback(Ledger ledger, String restore, Set<String> etcds) {
        this.ledger = ledger;
        this.restore = restore;
        for (Trace trace : ledger.restores().madeBy(restore)) {
            if (isOpen(trace) && !trace.isRetiredBy(restore)) {
                made.add(trace);
            }
        }
        retired.addAll(ledger.restores().retiredBy(restore));
        retired.removeIf(
                old ->
                        !old.isFound()
                                && madeAnew(ledger, restore, old.of().etcd()).contains(old.of()));
        if (!etcds.isEmpty()) {
            made.removeIf(trace -> !etcds.contains(trace.of().etcd()));
            retired.removeIf(trace -> !etcds.contains(trace.of().etcd()));
        }
    }

    /**
     * The members that kops has given another volume since, while no new volume is live and a
     * quorum runs on the old ones. That quorum fills them, and their old volumes stay retired.
     */
    static Set<Membership> madeAnew(Ledger ledger, String restore, String etcd) {
        if (ledger.restores().madeBy(restore).stream()
                .anyMatch(t -> t.volume().isTaggedFor(etcd))) {
            return Set.of();
        }
        Instant begun = ledger.restores().begunAt(restore).orElse(Instant.MAX);
        Set<Membership> anew = new HashSet<>();
        Set<Membership> running = new HashSet<>();
        for (Trace trace : ledger.restores().traces()) {
            Volume volume = trace.volume();
            if (!volume.isTaggedFor(etcd)) {
                continue;
            }
            if (volume.snapshot().isEmpty() && volume.createdAt().isAfter(begun)) {
                anew.add(trace.of());
            } else if (ledger.isHeldByNode(volume) && volume.createdAt().isBefore(begun)) {
                running.add(trace.of());
            }
        }
        return running.size() > ledger.members(etcd).names().size() / 2 ? anew : Set.of();
    }

    /**
     * Whether the new volume is to be rolled back. One that no tag of ours tells of claims a
     * member.
     */
    private boolean isOpen(Trace trace) {
        if (!trace.isMadeBy(restore)) {
            return EtcdTag.isOn(trace.volume());
        }
        return trace.isFound() || !trace.isRolledBack();
    }

    Ledger ledger() {
        return ledger;
    }

    String restore() {
        return restore;
    }

    /** The new volumes that are not rolled back yet, in the order of their ids. */
    List<Trace> made() {
        return made;
    }

    /** The old volumes whose tags are parked, in the order of their ids. */
    List<Trace> retired() {
        return retired;
    }

    /** Whether anything of the restore is left in EC2. */
    public boolean isKnown() {
        boolean isLeft = !made.isEmpty() || !retired.isEmpty();
        return isLeft || ledger.restores().traces().stream().anyMatch(t -> t.isMadeBy(restore));
    }

    public Plan plan() {
        List<PlannedChange> changes = new ArrayList<>();
        made.forEach(trace -> changes.addAll(withdrawal(trace)));
        List<Retirement> retirements = new ArrayList<>();
        retired.forEach(old -> retirements.add(new Retirement(old.volume(), old.of(), restore)));
        retirements.forEach(retirement -> changes.add(retirement.giveBack()));
        // Until then, a volume that is back is known.
        retirements.forEach(retirement -> changes.add(retirement.forget()));
        return new Plan(changes);
    }

    /** What speaks against rolling back. */
    public List<Problem> refusals() {
        return new RollbackGuards(this).refusals();
    }

    /**
     * Our own tags come first. By them the volume is known once its live tags are gone. A volume
     * that only its source tells of may be somebody else's work, so its live tags are parked.
     */
    private List<PlannedChange> withdrawal(Trace trace) {
        Volume volume = trace.volume();
        Membership of = trace.of();
        Map<String, String> live = new TreeMap<>(volume.tags());
        live.keySet().removeIf(key -> !LiveTags.isLive(key) || key.equals(LiveTags.NAME));

        Map<String, String> own = new TreeMap<>();
        own.put(LiveTags.NAME, new VolumeName(of.member(), of.etcd(), ledger.cluster()).inert());
        own.put(OwnTags.STATE, OwnTags.ROLLED_BACK);
        own.put(OwnTags.RESTORE, restore);
        own.put(OwnTags.CLUSTER, ledger.cluster());
        own.put(OwnTags.ETCD, of.etcd());
        own.put(OwnTags.MEMBER, of.member());
        if (!trace.isMadeBy(restore)) {
            live.forEach((key, value) -> own.put(OwnTags.parked(key), value));
        }

        List<PlannedChange> changes = new ArrayList<>();
        changes.add(PlannedChange.tag(volume, of.etcd(), of.member(), "ROLLED_BACK", own));
        if (!live.isEmpty()) {
            changes.add(PlannedChange.untag(volume, of.etcd(), of.member(), "ROLLED_BACK", live));
        }
        return changes;
    }
}
