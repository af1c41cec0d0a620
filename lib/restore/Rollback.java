package restore;

import account.Trace;
import account.Volume;

import cluster.CommandWords;
import cluster.Ledger;
import cluster.Plan;
import cluster.PlannedChange;

import report.Problem;

import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Rolls back a restore. First every new volume loses its discovery tags, then every old volume gets
 * its tags back. After an interruption, the same command finishes the rollback.
 */
public final class Rollback {
    private final Ledger ledger;
    private final String restore;
    private final List<Trace> created = new ArrayList<>();
    private final List<Trace> retired = new ArrayList<>();

    /**
     * @param etcds the selected etcd clusters; empty for all of the restore
     */
    public Rollback(Ledger ledger, String restore, Set<String> etcds) {
        this.ledger = ledger;
        this.restore = restore;
        for (Trace trace : ledger.restores().createdBy(restore)) {
            if (needsRollback(trace) && !trace.isRetiredBy(restore)) {
                created.add(trace);
            }
        }
        retired.addAll(ledger.restores().retiredBy(restore));
        retired.removeIf(old ->
                !old.hasDiscoveryTag()
                        && recreatedMembers(ledger, restore, old.of().etcd()).contains(old.of()));
        if (!etcds.isEmpty()) {
            created.removeIf(trace -> !etcds.contains(trace.of().etcd()));
            retired.removeIf(trace -> !etcds.contains(trace.of().etcd()));
        }
    }

    /**
     * The members whose volumes kops has recreated since, if a quorum runs on the old volumes and
     * no restored one is discoverable. They resync from that quorum, so their old volumes stay
     * retired.
     */
    static Set<Membership> recreatedMembers(Ledger ledger, String restore, String etcd) {
        if (ledger.restores().createdBy(restore).stream()
                .anyMatch(t -> t.volume().isTaggedFor(etcd))) {
            return Set.of();
        }
        Instant begun = ledger.restores().begunAt(restore).orElse(Instant.MAX);
        Set<Membership> recreated = new HashSet<>();
        Set<Membership> running = new HashSet<>();
        for (Trace trace : ledger.restores().traces()) {
            Volume volume = trace.volume();
            if (!volume.isTaggedFor(etcd)) {
                continue;
            }
            if (volume.snapshot().isEmpty() && volume.createdAt().isAfter(begun)) {
                recreated.add(trace.of());
            } else if (ledger.isHeldByNode(volume) && volume.createdAt().isBefore(begun)) {
                running.add(trace.of());
            }
        }
        return running.size() > ledger.members(etcd).names().size() / 2 ? recreated : Set.of();
    }

    /** A volume without our tags needs a rollback as long as it has an etcd tag. */
    private boolean needsRollback(Trace trace) {
        if (!trace.isCreatedBy(restore)) {
            return EtcdTag.isOn(trace.volume());
        }
        return trace.hasDiscoveryTag() || !trace.isRolledBack();
    }

    /**
     * The options that roll a restore back. etcd clusters that are restored from one snapshot set
     * share the restore's name, even days apart, so the name alone would roll back all of them.
     */
    public static List<String> options(String restore, Collection<String> etcds) {
        List<String> words = new ArrayList<>(List.of("--rollback", restore));
        words.addAll(CommandWords.selecting(new TreeSet<>(etcds)));
        return words;
    }

    /** The command for a hint. */
    static String inWords(String restore, String etcd) {
        return "restore-volume " + CommandWords.quoted(options(restore, List.of(etcd)));
    }

    Ledger ledger() {
        return ledger;
    }

    String restore() {
        return restore;
    }

    /** The new volumes that are not rolled back yet, sorted by id. */
    List<Trace> created() {
        return created;
    }

    /** The old volumes whose tags are stashed, sorted by id. */
    List<Trace> retired() {
        return retired;
    }

    /** Whether anything of the restore is left in EC2. */
    public boolean isKnown() {
        boolean hasVolumes = !created.isEmpty() || !retired.isEmpty();
        return hasVolumes
                || ledger.restores().traces().stream().anyMatch(t -> t.isCreatedBy(restore));
    }

    public Plan plan() {
        List<PlannedChange> changes = new ArrayList<>();
        created.forEach(trace -> changes.addAll(withdrawal(trace)));
        List<Retirement> retirements = new ArrayList<>();
        retired.forEach(old -> retirements.add(new Retirement(old.volume(), old.of(), restore)));
        retirements.stream()
                .filter(retirement -> !retirement.originals().isEmpty())
                .forEach(retirement -> changes.add(retirement.giveBack()));
        // Last, because these tags identify the old volumes if the rollback is interrupted.
        retirements.forEach(retirement -> changes.add(retirement.forget()));
        return new Plan(changes);
    }

    /** The failed safety checks. */
    public List<Problem> refusals() {
        return new RollbackGuards(this).refusals();
    }

    /**
     * Our tags are set first, because they identify the volume once its discovery tags are gone. A
     * volume that is known only by its source snapshot may come from another tool, so its discovery
     * tags are stashed.
     */
    private List<PlannedChange> withdrawal(Trace trace) {
        Volume volume = trace.volume();
        Membership membership = trace.of();
        Map<String, String> discoveryTags = new TreeMap<>(volume.tags());
        discoveryTags.keySet().removeIf(key -> !LiveTags.isLive(key) || key.equals(LiveTags.NAME));

        Map<String, String> own = new TreeMap<>();
        own.put(
                LiveTags.NAME,
                new VolumeName(membership.member(), membership.etcd(), ledger.cluster()).inert());
        own.put(OwnTags.STATE, OwnTags.ROLLED_BACK);
        own.put(OwnTags.RESTORE, restore);
        own.put(OwnTags.CLUSTER, ledger.cluster());
        own.put(OwnTags.ETCD, membership.etcd());
        own.put(OwnTags.MEMBER, membership.member());
        if (!trace.isCreatedBy(restore)) {
            discoveryTags.forEach((key, value) -> own.put(OwnTags.parked(key), value));
        }

        List<PlannedChange> changes = new ArrayList<>();
        changes.add(
                PlannedChange.tag(
                        volume, membership.etcd(), membership.member(), "ROLLED_BACK", own));
        if (!discoveryTags.isEmpty()) {
            changes.add(
                    PlannedChange.untag(
                            volume,
                            membership.etcd(),
                            membership.member(),
                            "ROLLED_BACK",
                            discoveryTags));
        }
        return changes;
    }
}
