package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import account.Instance;

import image.Image;
import image.ImageFile;
import image.MemberReader;

import node.Programs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeParser;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.Node;
import scripts.recovery.state.StrayCopy;

import support.Checkout;
import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Which copies a node finds on a volume whose files an operator has moved. */
@Tag("ci")
class StrayFilesTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && mkdir "$0/master-vol-1" && cd "$0/master-vol-1" || exit
            m=data/token/member && mkdir -p $m/wal $m/snap pki/token && echo "$STATE" | base64 -d >state
            wal() { printf '\\010\\0\\0\\0\\0\\0\\0\\0\\010\\004\\020' && head -c 20000 /dev/zero; }
            echo entries >$m/wal/0-0.wal
            { head -c 16 /dev/zero && printf '\\355\\332\\014\\355' && head -c 20000 /dev/zero; } >$m/snap/db
            printf '%s=\\n' identified booted runtime kubelet api_server etcd_versions lock temporary_key_user empty_volumes
            printf '%s\\n' time=1 mounted_volumes=vol-1
            eval "$1" && describe_part vol-1 describe_volume "$PWD"
            """;

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true                                                        |
                    cp $m/snap/db $m/snap/1.snap.db; cp $m/snap/db $m/snap/tmp1 |
                    cp $m/wal/0-0.wal $m/wal/0-0.wal.broken                     |
                    mkdir etcd-ops; for d in etcd-ops/staged etcd-ops/damaged-1 data-trashcan; do cp -r data $d; done |
                    mkdir lost+found; head -c 99999 /dev/zero >lost+found/#12   |
                    mkdir lost+found; mv $m lost+found/#12                      | lost+found/#12
                    mkdir lost+found; mv $m/snap/db lost+found/#12              | lost+found/#12
                    mkdir lost+found; wal >lost+found/#12                       | lost+found/#12
                    mkdir -p etcd-ops/old; mv data etcd-ops/old                 | etcd-ops/old/data/token/member
                    cp -r $m old; touch -d 2020-01-01 old/*/*; for n in $(seq 101); do echo x >$m/wal/$n.wal; done | old
                    head -c 99999 /dev/zero >notes.txt                          |
                    rm -r state pki                                             |
                    mkdir old; mv data pki state old                            | old/data/token/member
                    mkdir -p "a b/c/d"; mv data "a b/c/d"                       | a b/c/d/data/token/member
                    mv data data.bak                                            | data.bak/token/member
                    mv data/token data/token.bak                                | data/token.bak/member
                    mv data/token data/old; mv pki/token pki/old                | data/old/member
                    mv $m $m.old                                                | data/token/member.old
                    mv $m .                                                     | member
                    mv $m/wal $m/wal.old                                        | data/token/member/wal.old
                    cp $m/snap/db $m/snap/db.bak                                | data/token/member/snap/db.bak
                    cp -r $m/wal wal-copy                                       | wal-copy
                    cp $m/snap/db snapshot.db                                   | snapshot.db
                    cp $m/snap/db monday                                        | monday
                    tar -czf saved.tar.gz data                                  | saved.tar.gz
                    mv data "$(printf "x\\033y")"                                | x?y/token/member
                    """)
    void only_files_outside_their_place_are_copies(String action, String path) throws Exception {
        assertEquals(
                path == null ? List.of() : List.of(path),
                straysAfter(action).stream().map(StrayCopy::path).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "true, 2000",
        "mkdir -p etcd-ops/damaged-1; mv data state etcd-ops/damaged-1, 2000",
        "rm $m/wal/*, 0"
    })
    void a_copy_knows_until_when_the_member_went_on(String action, long seconds) throws Exception {
        String copy = "cp -r $m old; touch -d @2000 $m/wal/*; ";
        assertEquals(Instant.ofEpochSecond(seconds), straysAfter(copy + action).get(0).ownWalAt());
    }

    private List<StrayCopy> straysAfter(String action) throws Exception {
        String state = new ManagerState("token", "3.5.0").encode(List.of());
        Processes.Ended ended =
                Processes.run(
                        Checkout.root(),
                        Map.of("STATE", state),
                        "sh",
                        "-c",
                        NODE,
                        folder.toString(),
                        action);
        assertEquals(0, ended.code(), ended.err());

        return strays(ended.out());
    }

    @ParameterizedTest
    @CsvSource({
        "04000000000000840804100000000000, false",
        "00000000000000000400000000000000edda0ced, false",
        "2d2d2d2d2d424547494e, true"
    })
    void a_snapshot_with_a_WAL_or_database_in_lost_and_found_is_not_blank(
            String beginning, boolean isBlank) throws Exception {
        assumeTrue(Programs.onPath("mkfs.ext4").isPresent(), "mkfs.ext4 is not installed");
        Path found = Files.createDirectories(folder.resolve("volume/lost+found"));
        Files.write(found.resolve("#12"), Arrays.copyOf(HexFormat.of().parseHex(beginning), 20000));
        assertEquals(0, Processes.run(folder, "mkfs.ext4", "-qd", "volume", "image", "8M").code());

        try (ImageFile file = new ImageFile(folder.resolve("image"))) {
            assertEquals(isBlank, MemberReader.find(new Image(file), false).member().isBlank());
        }
    }

    private static List<StrayCopy> strays(String described) {
        Instance instance = new Instance("i-1", "running", "", "", "", Map.of(), Instant.EPOCH);
        NodeCommands.Output answer =
                new NodeCommands.Output(
                        NodeCommands.Exit.SUCCESS, described.lines().toList(), List.of());
        Node node = NodeParser.parse(instance, List.of(), answer);
        return node.volumes().get("vol-1").files().ifRead().orElseThrow().strays();
    }
}
