package account;

import tags.Membership;
import tags.ValueForms;
import tags.VolumeName;

import java.util.Optional;

/** A snapshot whose tags name its cluster and member, whichever tool took it. */
public record MemberSnapshot(Snapshot snapshot, String cluster, Membership member) {
    /** Some tools copy only the volume's Name tag, so that is the fallback. */
    public static Optional<MemberSnapshot> of(Snapshot snapshot) {
        SnapshotRecord record = snapshot.record();
        if (record.cluster().isPresent() && record.membership().isPresent()) {
            return record.membership()
                    .map(member -> new MemberSnapshot(snapshot, record.cluster().get(), member));
        }
        return VolumeName.of(snapshot)
                .filter(name -> ValueForms.isEtcdName(name.etcd()))
                .map(name -> new MemberSnapshot(snapshot, name.cluster(), name.membership()));
    }
}
