package data;

import com.google.protobuf.ByteString;

import etcd.PeerUrls;

import history.RaftPosition;

import image.Crc32c;
import image.Member;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The Raft snapshot that etcd would have taken at the last entry of a database. etcd starts from a
 * snapshot, and the member's own may be damaged, or ahead of the database.
 *
 * @param version of the etcd cluster; empty if the database does not record it
 */
public record RaftSnapshot(RaftPosition position, List<Member.Peer> members, String version) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Its record in the WAL, which is all that etcd 3.7 reads (bootstrap.go, recoverSnapshot). */
    public ByteString walRecord() {
        return WalFile.message(position.index(), position.term(), voters());
    }

    /** etcd 3.5.35, api/snap/snapshotter.go and raft/raftpb/raft.proto. */
    public void writeInto(Path folder) throws IOException {
        ByteString snapshot =
                WalFile.message(
                        ByteString.copyFromUtf8(store()),
                        WalFile.message(voters(), position.index(), position.term()));
        long crc = Integer.toUnsignedLong(Crc32c.update(0, snapshot.toByteArray()));
        Files.write(
                folder.resolve("%016x-%016x.snap".formatted(position.term(), position.index())),
                WalFile.message(crc, snapshot).toByteArray());
    }

    private ByteString voters() {
        return members.stream()
                .map(member -> WalFile.message(Long.parseUnsignedLong(member.id(), 16)))
                .reduce(ByteString.EMPTY, ByteString::concat);
    }

    /** Until 3.5, etcd reads its members from this v2 store (api/membership/store.go). */
    private String store() {
        ObjectNode store = JSON.createObjectNode();
        ObjectNode root = store.putObject("Root").put("Path", "/");
        node(root, "/1").putObject("Children");
        for (Member.Peer member : members) {
            ObjectNode raft = JSON.createObjectNode();
            raft.putArray("peerURLs").add(PeerUrls.harmless(member.url()));
            String path = "/0/members/" + member.id();
            node(root, path + "/raftAttributes").put("Value", raft.toString());
            node(root, path + "/attributes")
                    .put("Value", JSON.createObjectNode().put("name", member.name()).toString());
        }
        if (!version.isEmpty()) {
            node(root, "/0/version").put("Value", version);
        }
        return store.toString();
    }

    private static ObjectNode node(ObjectNode root, String path) {
        ObjectNode node = root;
        String reached = "";
        for (String name : path.substring(1).split("/")) {
            reached += "/" + name;
            node =
                    node.withObjectProperty("Children")
                            .withObjectProperty(name)
                            .put("Path", reached);
        }
        return node;
    }
}
