package node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Does what {@code unblock_members} of {@code runbooks/commands.sh} does, also for nodes that have
 * no shell: a member that has received the leader's database may need one more entry to start.
 */
final class BlockedMembers {
    private static final int LOG_BYTES = 64 << 10;

    private BlockedMembers() {}

    static void unblock(Nodes nodes) {
        for (Nodes.Member member : nodes.members()) {
            if (isBlocked(nodes.log(member.instance(), member.etcd()))) {
                nodes.specified(member.cluster(), member.etcd()).forEach(BlockedMembers::commit);
            }
        }
    }

    private static boolean isBlocked(Path log) {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - LOG_BYTES));
            return new String(in.readNBytes(LOG_BYTES), StandardCharsets.UTF_8)
                    .contains("etcdserver: too many requests");
        } catch (IOException notStarted) {
            return false;
        }
    }

    private static void commit(String url) {
        try {
            new EtcdClient(url, Duration.ofSeconds(2)).appendEntry();
        } catch (IOException notServing) {
            // One serving member is enough.
        }
    }
}
