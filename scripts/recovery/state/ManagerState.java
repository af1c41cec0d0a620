package scripts.recovery.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import image.Flaw;
import image.Message;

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
        UnknownFieldSet.Builder cluster =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(5, ByteString.copyFromUtf8(token));
        for (MemberUrls member : members) {
            UnknownFieldSet node =
                    UnknownFieldSet.newBuilder()
                            .mergeLengthDelimitedField(1, ByteString.copyFromUtf8(member.name()))
                            .mergeLengthDelimitedField(2, ByteString.copyFromUtf8(member.peer()))
                            .mergeLengthDelimitedField(3, ByteString.copyFromUtf8(member.client()))
                            .mergeLengthDelimitedField(
                                    4, ByteString.copyFromUtf8(member.quarantined()))
                            .mergeVarintField(5, 1) // tls_enabled
                            .build();
            cluster.mergeLengthDelimitedField(7, node.toByteString());
        }
        UnknownFieldSet state =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(2, cluster.build().toByteString())
                        .mergeLengthDelimitedField(3, ByteString.copyFromUtf8(version))
                        .build();
        return Base64.getEncoder().encodeToString(state.toByteArray());
    }
}
