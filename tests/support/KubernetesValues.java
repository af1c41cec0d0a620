package support;

import static data.WalFile.message;

import com.google.protobuf.ByteString;

import java.time.Instant;

/** Values as an API server stores them, with the fields that identify and date a write. */
public final class KubernetesValues {
    public static final String LEASE = "/registry/leases/kube-system/kube-scheduler";

    private static final ByteString NONE = ByteString.EMPTY;

    private KubernetesValues() {}

    public static ByteString lease(Instant renewedAt) {
        return wrapped("Lease", message(NONE, message(NONE, 0, NONE, time(renewedAt))));
    }

    public static ByteString object(String uid, Instant createdAt, String data) {
        ByteString metadata = message(NONE, NONE, NONE, NONE, text(uid), NONE, 0, time(createdAt));
        return wrapped("ConfigMap", message(metadata, text(data)));
    }

    /** Of its three field managers, the second has written last. */
    public static ByteString node(Instant changedAt) {
        ByteString metadata = message(text("node"));
        for (int earlier : new int[] {900, 0, 60}) {
            ByteString manager =
                    message(text("kubelet"), NONE, NONE, time(changedAt.minusSeconds(earlier)));
            byte[] field17 = {(byte) 0x8a, 0x01, (byte) manager.size()};
            metadata = metadata.concat(ByteString.copyFrom(field17)).concat(manager);
        }
        return wrapped("Node", message(metadata));
    }

    private static ByteString wrapped(String kind, ByteString object) {
        return text("k8s\0").concat(message(message(text("v1"), text(kind)), object));
    }

    private static ByteString time(Instant at) {
        return message(at.getEpochSecond(), at.getNano());
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
