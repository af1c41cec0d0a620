package cluster;

import account.Volume;

import java.util.List;
import java.util.Optional;

/**
 * What is known about a volume, for an operator who must answer a question about it.
 *
 * @param member empty if nothing names one
 * @param data empty if no snapshot of the volume was read
 */
public record VolumeSummary(
        Volume volume,
        String etcd,
        String member,
        Optional<Content> data,
        Holdings.Standing standing) {

    /** The volumes of the etcd cluster that are not retired. */
    public static List<VolumeSummary> of(EtcdCluster etcd, Ledger ledger) {
        return etcd.claimsNotRetired().stream().map(claim -> of(claim, etcd, ledger)).toList();
    }

    private static VolumeSummary of(EtcdCluster.Claim claim, EtcdCluster etcd, Ledger ledger) {
        Volume volume = claim.volume();
        Optional<Content> data = Optional.ofNullable(ledger.facts().contents().get(volume.id()));
        return new VolumeSummary(
                volume, etcd.etcd(), claim.member(), data, ledger.holdings().of(volume));
    }
}
