package cluster;

import account.Trace;
import account.Volume;

import tags.LiveTags;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Recognises the old volumes of a restore by hand. kops' procedure removes four tags from them, and
 * does not know the two that later versions have added. So these are left.
 */
public record StrippedVolumes(Ledger ledger) {
    private static final List<String> REMOVED =
            List.of(LiveTags.NAME, LiveTags.KUBERNETES_CLUSTER, LiveTags.ROLE_MASTER);

    /**
     * Whether the operator has taken just those tags from the volume, and tagged a copy of it
     * instead. A volume that has lost all its tags may have lost them by accident.
     */
    public boolean isReplaced(Volume old) {
        return Clusters.isUntagged(old)
                && old.tag(LiveTags.ROLE_CONTROL_PLANE).isPresent()
                && REMOVED.stream().noneMatch(old.tags()::containsKey)
                && replacementOf(old).filter(copy -> !Trace.of(copy).isRetired()).isPresent();
    }

    private Optional<Volume> replacementOf(Volume old) {
        if (!Trace.of(old).of().etcd().isEmpty() || ledger.isHeldByNode(old)) {
            return Optional.empty();
        }
        return ledger.ownVolumes().stream()
                .filter(copy -> ledger.facts().sourceOf(copy).equals(Optional.of(old.id())))
                .filter(copy -> isTaggedByHand(Trace.of(copy)))
                .min(Comparator.comparing(copy -> Trace.of(copy).isRetired()));
    }

    private static boolean isTaggedByHand(Trace copy) {
        return !copy.of().etcd().isEmpty() && copy.createdBy().isEmpty();
    }

    /**
     * Whether a quorum has run on restored volumes. The old volume has entries that those lack, so
     * it can no longer join them.
     */
    boolean isLeftBehind(Volume old) {
        Optional<Volume> replacement = replacementOf(old);
        if (replacement.isEmpty()) {
            return false;
        }
        String etcd = Trace.of(replacement.get()).of().etcd();
        List<Volume> restored =
                ledger.tagged(etcd).stream()
                        .filter(volume -> isRestoredSince(volume, replacement.get()))
                        .toList();
        return hasQuorumRun(etcd, restored);
    }

    /** A volume that is older than the replacement's data has survived. */
    private boolean isRestoredSince(Volume volume, Volume replacement) {
        return !volume.snapshot().isEmpty()
                && volume.createdAt().isAfter(ledger.facts().beganWith(replacement).orElseThrow());
    }

    /** Whether a quorum of the etcd cluster has run on these restored volumes. */
    boolean hasQuorumRun(String etcd, List<Volume> restored) {
        Facts facts = ledger.facts();
        List<Volume> used = new ArrayList<>(restored);
        used.removeIf(ledger.typedTags()::cannotStart);
        used.removeIf(v ->
                !VolumeUse.hasRun(facts, v)
                        && !(VolumeUse.hasSettled(facts, v) && isInPlace(etcd, v)));
        return used.size() > ledger.members(etcd).names().size() / 2;
    }

    /** Whether a node would mount the restored volume, as it did the one that this replaces. */
    private boolean isInPlace(String etcd, Volume restored) {
        Volume old =
                ledger.facts().sourceOf(restored).flatMap(ledger.facts()::volume).orElse(restored);
        boolean hasItsTags =
                old.tags().keySet().stream()
                        .filter(LiveTags::isLive)
                        .allMatch(restored.tags()::containsKey);
        return hasItsTags
                && old.zone().equals(restored.zone())
                && ledger.isFoundByNodes(restored, etcd);
    }
}
