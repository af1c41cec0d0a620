package restore;

import account.Snapshot;
import account.Trace;
import account.Volume;
import account.VolumeSpec;

import cluster.Ledger;
import cluster.MemberSpec;

import restore.RestoreRequest.MemberSource;

import java.util.Optional;

/**
 * Chooses how a member's new volume is encrypted. Its methods take the settings that the snapshot
 * or the template records.
 *
 * <p>It follows the spec of the last kops update, and not later edits, and does not check that the
 * nodes may use the spec's key. A spec that omits encryptedVolume does not turn encryption off. If
 * the spec's key is unusable and the snapshot has none, the restore stops and prints an
 * alternative. --stage rest keeps the key of the first stage.
 *
 * @param template the member's old volume, otherwise another one of its etcd cluster
 */
record VolumeEncryption(
        Ledger ledger, RestoreRequest request, MemberSource source, Optional<Volume> template) {
    /**
     * As the operator or the cluster spec asks. A spec that omits encryptedVolume does not turn
     * encryption off, and EC2 cannot decrypt a snapshot (API reference, CreateVolume).
     */
    VolumeSpec preferred(VolumeSpec recorded) {
        Optional<String> key = namedKey().or(this::keyOfEarlierStage);
        if (key.isPresent()) {
            return recorded.encryptedWith(key.get());
        }
        boolean isWanted = spec().flatMap(MemberSpec::encryptedVolume).orElse(recorded.encrypted());
        boolean isForced = source.snapshot().filter(Snapshot::encrypted).isPresent();
        return isWanted || isForced
                ? recorded.encryptedWith(recorded.kmsKey())
                : recorded.unencrypted();
    }

    /** For the case that EC2 cannot use the preferred key. */
    VolumeSpec fallback(VolumeSpec recorded) {
        if (source.snapshot().isPresent()) {
            return recorded;
        }
        // An empty volume can have any key. Without a template, its recorded key is the spec's.
        boolean isOfSpec = template.isEmpty() && !recorded.kmsKey().isEmpty();
        boolean isAbandoned =
                ledger.facts().troubles().containsKey(recorded.kmsKey())
                        && !preferred(recorded).equals(recorded);
        return isOfSpec || isAbandoned ? recorded.encryptedWith("") : recorded;
    }

    private Optional<MemberSpec> spec() {
        return ledger.facts().specOf(request.etcd(), source.member());
    }

    private Optional<String> namedKey() {
        Optional<String> inSpec = spec().map(MemberSpec::kmsKey).filter(key -> !key.isEmpty());
        return request.wish().kmsKey().or(() -> inSpec);
    }

    /** The commands that are printed for the second stage do not repeat --kms-key. */
    private Optional<String> keyOfEarlierStage() {
        return ledger.restores().createdBy(request.restore(), request.etcd()).stream()
                .filter(trace -> trace.isCreatedBy(request.restore()))
                .map(Trace::volume)
                .filter(this::hasOwnKey)
                .map(Volume::kmsKey)
                .findFirst();
    }

    private boolean hasOwnKey(Volume volume) {
        Optional<String> inherited = ledger.facts().originOf(volume).map(Snapshot::kmsKey);
        return volume.encrypted()
                && inherited.filter(key -> !key.equals(volume.kmsKey())).isPresent();
    }
}
