package node;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The cluster to which the data on a volume belongs. It stands in the file {@code state} at the root of the volume, as the
 * protobuf message EtcdState (etcd-manager pkg/apis/etcd/etcdapi.proto).
 *
 * @param newCluster whether the member forms the cluster together with the others; else it joins them
 */
public record EtcdState(boolean newCluster, String token, List<Member> members, String etcdVersion) {

    public record Member(String name, String peerUrl, String clientUrl) {
    }

    private static Path file(Path volume) {
        return volume.resolve("state");
    }

    Path dataDir(Path volume) {
        return volume.resolve("data").resolve(token);
    }

    /** For a member that joins the running cluster. */
    EtcdState joinedBy(Member member) {
        return new EtcdState(false, token, Stream.concat(members.stream().filter(m -> !m.name().equals(member.name())),
                Stream.of(member)).toList(), etcdVersion);
    }

    /** Not synced, as in etcd-manager: a snapshot within the next half a minute may lack the file. */
    public void write(Path volume) throws IOException {
        Message cluster = new Message().text(5, token);
        members.forEach(m -> cluster.bytes(7, new Message().text(1, m.name).text(2, m.peerUrl).text(3, m.clientUrl)));
        Message state = new Message().bytes(2, cluster).text(3, etcdVersion);
        if (newCluster) {
            state.writeBytes(new byte[] {1 << 3, 1});
        }
        Files.write(file(volume), state.toByteArray());
    }

    /** Empty when the volume belongs to no cluster yet. */
    static Optional<EtcdState> read(Path volume) throws IOException {
        if (!Files.exists(file(volume))) {
            return Optional.empty();
        }
        try {
            Map<Integer, List<byte[]>> state = fields(Files.readAllBytes(file(volume)));
            Map<Integer, List<byte[]>> cluster = fields(state.getOrDefault(2, List.of(new byte[0])).get(0));
            List<Member> members = cluster.getOrDefault(7, List.of()).stream().map(EtcdState::fields)
                    .map(member -> new Member(text(member, 1), text(member, 2), text(member, 3))).toList();
            return Optional.of(new EtcdState(state.containsKey(1), text(cluster, 5), members, text(state, 3)))
                    .filter(known -> !known.token.isEmpty());
        } catch (BufferUnderflowException half) {
            throw new IOException("the state file is truncated", half);
        }
    }

    /** Protobuf's wire format: the number and the type of a field, then a number (type 0) or counted bytes (type 2). */
    private static final class Message extends ByteArrayOutputStream {
        Message text(int field, String value) {
            return bytes(field, value.getBytes(StandardCharsets.UTF_8));
        }

        Message bytes(int field, Message inner) {
            return bytes(field, inner.toByteArray());
        }

        private Message bytes(int field, byte[] value) {
            write(field << 3 | 2);
            int rest = value.length;
            for (; rest > 0x7f; rest >>>= 7) {
                write(rest & 0x7f | 0x80);
            }
            write(rest);
            writeBytes(value);
            return this;
        }
    }

    private static Map<Integer, List<byte[]>> fields(byte[] message) {
        Map<Integer, List<byte[]>> fields = new TreeMap<>();
        ByteBuffer in = ByteBuffer.wrap(message);
        while (in.hasRemaining()) {
            int key = number(in);
            int number = number(in);
            byte[] value = new byte[(key & 7) == 2 ? Math.min(number, message.length) : 0];
            in.get(value);
            fields.computeIfAbsent(key >> 3, any -> new ArrayList<>()).add(value);
        }
        return fields;
    }

    private static int number(ByteBuffer in) {
        int value = 0;
        for (int shift = 0;; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static String text(Map<Integer, List<byte[]>> message, int field) {
        return new String(message.getOrDefault(field, List.of(new byte[0])).get(0), StandardCharsets.UTF_8);
    }
}
