package gameday;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import disk.Tool;
import node.BackupStore;
import node.Nodes;
import practice.World;
import practice.Worlds;

/** Steps that show what the real etcd-manager does. All of them are about etcd main. */
final class RealSteps {
    /**
     * What etcd-manager says when it sees no quorum. Then follows "etcd has 0 members registered" (v3.0.20260707) or "cannot find
     * self" (v3.0.20250803), which takes itself for the member of another volume that its node holds.
     */
    private static final String ALONE = "unexpected error running etcd cluster reconciliation loop";
    private static final List<String> MAIN = ScenarioRun.MEMBERS.stream().map(ScenarioRun::main).toList();

    private RealSteps() {
    }

    private static BackupStore store(ScenarioRun run) {
        return new BackupStore(run.cluster.cloud().endpoint(), Worlds.REGION, Worlds.CLUSTER, "main");
    }

    /** Every acknowledged key is on a's volume before the loss, so no key may be missing afterwards. */
    static Step loseAllButOne() {
        return run -> run.step("all three nodes are terminated, the main volumes of b and c are deleted; a has all writes", s -> {
            s.stopWriter();
            s.awaitLatest("a");
            s.markLoss();
            s.ec2.terminate(s.ec2.running().stream().map(World.Instance::id).toList());
            for (String member : List.of("b", "c")) {
                Steps.delete(s, ScenarioRun.main(member));
            }
        });
    }

    static Step replaceNodes() {
        return run -> run.step("new nodes are launched; a has no quorum, and b and c wait for volumes", s -> {
            s.launch(ScenarioRun.MEMBERS);
            s.await("etcd events is up", () -> s.cluster.serve(Worlds.CLUSTER,
                    List.of("etcd-events-a", "etcd-events-b", "etcd-events-c"), Duration.ZERO));
        });
    }

    static Step startSurvivor() {
        return run -> {
            run.step("manual step: b's volume is restored from its snapshot, and c gets an empty volume", s -> {
                s.ec2.restore(Steps.snapshot(s, "b"), Worlds.REGION + "b");
                s.ec2.blank(s.world.volume(ScenarioRun.main("c")));
            });
            run.step("nodes a, b, c started, etcd main is up on a, b", s -> {
                s.launch(ScenarioRun.MEMBERS);
                s.awaitService(List.of("a", "b"));
            });
            run.step("etcd-manager replaces the empty member c", s -> s.awaitService(ScenarioRun.MEMBERS));
        };
    }

    /** The third member has an empty volume with all tags, for main and for events. */
    static Step startWithBlankThird() {
        return run -> {
            List<String> quorum = run.restoredSoFar();
            String third = ScenarioRun.MEMBERS.stream().filter(m -> !quorum.contains(m)).findFirst().orElseThrow();
            run.step("kops update cluster creates empty volumes for " + third, s -> {
                for (String etcd : List.of("main", "events")) {
                    s.ec2.blank(s.world.volume(Worlds.volumeId(Worlds.CLUSTER, etcd, third)));
                }
            });
            run.step("nodes a, b, c started, etcd main is up on " + String.join(", ", quorum), s -> {
                s.launch(ScenarioRun.MEMBERS);
                s.awaitService(quorum);
            });
            run.step("etcd-manager replaces the empty member " + third, s -> s.awaitService(ScenarioRun.MEMBERS));
        };
    }

    /** etcd-manager attaches and mounts one volume of an etcd cluster, however many it finds (pkg/volumes/mounter.go). */
    static Step giveAllToOneNode() {
        return run -> {
            run.step("all three nodes are terminated; one new node attaches one of the three volumes", s -> {
                s.markLoss();
                s.ec2.terminate(s.ec2.running().stream().map(World.Instance::id).toList());
                s.stopWriter();
                s.await("all volumes are available",
                        () -> MAIN.stream().allMatch(v -> s.ec2.volume(v).state().equals("available")));
                s.ec2.launch(s.world.instance(Worlds.instanceId(Worlds.CLUSTER, "a")));
                s.await("a volume is mounted", () -> !s.members().isEmpty());
                mustRunOne(s, 1);
            });
            run.step("the other volumes are attached to that node; after a restart it runs one member, and etcd main is down", s -> {
                String node = s.members().get(0).instance();
                for (String volume : MAIN) {
                    if (s.ec2.volume(volume).state().equals("available")) {
                        s.ec2.attach(volume, node, "/dev/xvdb" + (char) ('a' + MAIN.indexOf(volume)));
                    }
                }
                s.ec2.stop(List.of(node));
                s.await(node + " is stopped", () -> s.ec2.stateOf(node).equals("stopped"));
                int before = s.timesLogged(node, ALONE);
                s.ec2.start(List.of(node));
                s.await("etcd-manager finds no quorum", () -> s.timesLogged(node, ALONE) > before);
                mustRunOne(s, MAIN.size());
            });
        };
    }

    private static void mustRunOne(ScenarioRun run, int attached) {
        long held = MAIN.stream().filter(v -> !run.ec2.volume(v).attachedTo().isEmpty()).count();
        int mounted = run.members().size();
        if (held != attached || mounted != 1 || ScenarioRun.MEMBERS.stream().anyMatch(m -> run.serve(List.of(m)))) {
            throw new UnexpectedResult("expected one node with " + attached + " attached, 1 mounted and etcd main down; found "
                    + held + " attached and " + mounted + " mounted" + (held == attached && mounted == 1 ? ", but etcd main is up" : ""));
        }
    }

    /** What the reason TWO_MEMBERS_ONE_NODE says. */
    static Step giveBackWhatIsNotMounted() {
        return run -> run.step("the unmounted volumes are moved to two new nodes, and etcd main is up on a, b, c", s -> {
            String mounted = s.members().get(0).volume();
            for (String volume : MAIN) {
                if (!volume.equals(mounted)) {
                    s.ec2.detach(volume);
                }
            }
            for (String member : List.of("b", "c")) {
                s.ec2.launch(s.world.instance(Worlds.instanceId(Worlds.CLUSTER, member)));
            }
            s.awaitService(ScenarioRun.MEMBERS);
        });
    }

    static Step loseMarker() {
        return run -> run.step("the etcd-cluster-created file is deleted from the backup store",
                s -> store(s).delete("control/etcd-cluster-created"));
    }

    static Step seeDataThrownAway() {
        return run -> run.step("etcd-manager moves the restored data to data-trashcan and starts a new cluster", s -> {
            s.await("data is moved to data-trashcan", () -> s.discarded() > 0);
            s.await("etcd main is up", () -> s.serve(s.restoredSoFar()));
        });
    }

    /** The name of a complete backup. */
    private static Optional<String> backup(ScenarioRun run) {
        try {
            return store(run).names().stream().filter(name -> name.endsWith("/_etcd_backup.meta"))
                    .map(name -> name.split("/")[0]).findFirst();
        } catch (IOException notNow) {
            return Optional.empty();
        }
    }

    static Step awaitBackup() {
        return run -> run.step("etcd-manager has taken a backup", s -> s.await("a backup exists", () -> backup(s).isPresent()));
    }

    /** The file that {@code etcd-manager-ctl restore-backup} writes (etcd-manager pkg/commands/vfs.go). */
    static Step leaveRestoreCommand() {
        return run -> run.step("an old restore command is pending in the backup store", s -> {
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            store(s).write("control/" + now + "-000000/_command.json", "{\"timestamp\":\"" + now.getEpochSecond()
                    + "000000000\",\"restoreBackup\":{\"clusterSpec\":" + store(s).read("control/etcd-cluster-spec").strip()
                    + ",\"backup\":\"" + backup(s).orElseThrow() + "\"}}");
        });
    }

    /**
     * Gives every member new keys and snapshots them before the kernel has written them. On a busy machine the kernel may be
     * faster; then there are new keys once more.
     */
    static Step snapshotTooEarly() {
        return run -> run.step("all members get new TLS keys and are snapshotted immediately", s -> {
            s.stopWriter();
            for (String member : ScenarioRun.MEMBERS) {
                s.awaitLatest(member);
            }
            for (Nodes.Member member : s.members()) {
                s.await("a snapshot of " + member.name() + " has zero-length TLS key files", () -> snapshotsUnwritten(s, member));
            }
            s.await("all snapshots are completed",
                    () -> s.ec2.snapshots().stream().allMatch(each -> each.state().equals("completed")));
        });
    }

    private static boolean snapshotsUnwritten(ScenarioRun run, Nodes.Member member) {
        try {
            run.onNode(member.instance(), "rm -rf /mnt/master-" + member.volume() + "/pki && pkill -KILL -x 'etcd|etcd-manager'");
            run.await(member.name() + " has new TLS keys", () -> key(member).filter(file -> file.toFile().length() > 0).isPresent());
            // Syncing the folder commits ext4's journal, as every write of etcd does. The file is there then, without its bytes.
            Tool.SYNC.run(key(member).orElseThrow().getParent());
            run.ec2.snapshot(run.ec2.volume(member.volume()));
            // A file without a place on the volume has not been written yet (Documentation/filesystems/fiemap.rst).
            return Tool.FILEFRAG.run("-v", key(member).orElseThrow()).contains("delalloc");
        } catch (IOException notYet) {
            return false;
        }
    }

    private static Optional<Path> key(Nodes.Member member) {
        try (DirectoryStream<Path> tokens = Files.newDirectoryStream(member.folder().resolve("pki"))) {
            for (Path token : tokens) {
                return Optional.of(token.resolve("peers/me.key"));
            }
            return Optional.empty();
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    static Step loseAll() {
        return run -> run.step("all three nodes are terminated, all main volumes are deleted", s -> {
            s.markLoss();
            s.ec2.terminate(s.ec2.running().stream().map(World.Instance::id).toList());
            for (String member : ScenarioRun.MEMBERS) {
                Steps.delete(s, ScenarioRun.main(member));
            }
        });
    }

    static Step startWithoutKeys() {
        return run -> {
            run.step("manual step: all main volumes are restored from these snapshots; etcd fails to start on every node", s -> {
                for (String member : ScenarioRun.MEMBERS) {
                    s.ec2.restore(Steps.snapshot(s, member), Worlds.REGION + member);
                }
                for (String node : s.launch(ScenarioRun.MEMBERS).values()) {
                    s.await("etcd-manager reports an invalid TLS key",
                            () -> s.isLogged(node, "does not contain a valid RSA or ECDSA"));
                }
            });
            run.step("rm -rf /mnt/master-VOLUME/pki, on the two newest members first; etcd main is up", s -> {
                List<String> newest = ScenarioRun.MEMBERS.stream().sorted(Comparator.comparing(
                        (String member) -> Steps.snapshot(s, member).startAt()).reversed()).toList();
                deleteKeys(s, newest.subList(0, 2));
                s.awaitService(newest.subList(0, 2));
                deleteKeys(s, newest.subList(2, 3));
                s.awaitService(ScenarioRun.MEMBERS);
            });
        };
    }

    private static void deleteKeys(ScenarioRun run, List<String> members) throws IOException {
        for (Nodes.Member m : run.members()) {
            String tag = run.ec2.volume(m.volume()).tags().getOrDefault("k8s.io/etcd/main", "");
            if (members.contains(tag.split("/")[0])) {
                run.onNode(m.instance(), "rm -rf /mnt/master-" + m.volume() + "/pki");
            }
        }
    }
}
