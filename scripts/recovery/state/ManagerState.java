package scripts.recovery.state;

import image.Flaw;
import image.Message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * The file {@code state} on a volume, which tells etcd-manager what to start. It is the protobuf
 * message EtcdState (etcd-manager v3.0.20260707, pkg/apis/etcd/etcdapi.proto).
 *
 * @param token names the cluster, and its folder in {@code data}
 * @param version of etcd
 */
public record ManagerState(String token, String version) {
    static final ManagerState NONE = new ManagerState("", "");

    private static final int LENGTH_DELIMITED = 2;

    /** A damaged file names no cluster. */
    static ManagerState parse(String base64) {
        try {
            Message state = new Message(Base64.getDecoder().decode(base64));
            return new ManagerState(
                    text(new Message(state.bytes(2)).bytes(5)), text(state.bytes(3)));
        } catch (Flaw | IllegalArgumentException damaged) {
            return NONE;
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The file in Base64. A copy of another member's file would lack members that joined later. */
    public String encode(List<MemberUrls> members) {
        ByteArrayOutputStream cluster = new ByteArrayOutputStream();
        field(cluster, 5, token);
        for (MemberUrls member : members) {
            ByteArrayOutputStream node = new ByteArrayOutputStream();
            field(node, 1, member.name());
            field(node, 2, member.peer());
            field(node, 3, member.client());
            field(node, 4, member.quarantined());
            node.writeBytes(new byte[] {5 << 3, 1}); // tls_enabled = true
            field(cluster, 7, node.toByteArray());
        }
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        field(state, 2, cluster.toByteArray());
        field(state, 3, version);
        return Base64.getEncoder().encodeToString(state.toByteArray());
    }

    private static void field(ByteArrayOutputStream message, int number, String value) {
        field(message, number, value.getBytes(StandardCharsets.UTF_8));
    }

    private static void field(ByteArrayOutputStream message, int number, byte[] value) {
        message.write(number << 3 | LENGTH_DELIMITED);
        int rest = value.length;
        for (; rest >= 0x80; rest >>>= 7) {
            message.write(rest & 0x7F | 0x80);
        }
        message.write(rest);
        message.writeBytes(value);
    }
}
