package released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import practice.World;

import report.Problem;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What must be true of every account that a released version left behind, whatever a command does
 * with it.
 */
final class ReleasedChecks {
    private static final String PARKED = "etcd-ops/parked/";
    private static final Map<Path, List<ReleasedAccount>> ACCOUNTS = new ConcurrentHashMap<>();
    private static final Map<String, ReleasedRun> RUNS = new ConcurrentHashMap<>();

    private ReleasedChecks() {}

    static Stream<Path> files() {
        List<Path> files = ReleasedAccount.files();
        assertFalse(files.isEmpty());
        return files.stream();
    }

    /**
     * Each account as it was left. What a whole command left is also read as it is after kops
     * update cluster.
     */
    private static List<ReleasedAccount> accounts(Path file) {
        return ACCOUNTS.computeIfAbsent(file, ReleasedChecks::read);
    }

    private static List<ReleasedAccount> read(Path file) {
        List<ReleasedAccount> all = new ArrayList<>();
        for (ReleasedAccount account : ReleasedAccount.read(file)) {
            all.add(account);
            ReleasedAccount updated = account.afterKopsUpdate();
            if (account.isWhole() && !updated.world().equals(account.world())) {
                all.add(updated);
            }
        }
        return all;
    }

    /** The same commands are asked about in several tests. */
    static ReleasedRun run(ReleasedAccount account, String line) {
        return RUNS.computeIfAbsent(
                account + " " + line, key -> ReleasedRun.of(account.world(), line));
    }

    /**
     * @param wrong what is wrong with an account, if anything
     */
    static void assertNothingWrong(Path file, Function<ReleasedAccount, Optional<String>> wrong) {
        List<String> all =
                accounts(file).parallelStream().flatMap(a -> told(a, wrong).stream()).toList();
        assertEquals(List.of(), all, () -> String.join("\n", all));
    }

    private static Optional<String> told(
            ReleasedAccount account, Function<ReleasedAccount, Optional<String>> wrong) {
        String where = account + " [" + account.command() + "]: ";
        try {
            return wrong.apply(account).map(where::concat);
        } catch (AssertionError broken) {
            return Optional.of(where + broken.getMessage());
        }
    }

    /**
     * What a rollback leaves behind that was not so before the restore, or a refusal without
     * ground.
     */
    static Optional<String> notRolledBack(ReleasedAccount account, String restore) {
        String line = "restore-volume --rollback " + restore;
        ReleasedRun run = run(account, line);
        if (!run.refusals().isEmpty()) {
            return run.refusals().stream()
                    .filter(r -> !holds(r, account.world()))
                    .findFirst()
                    .map(r -> line + ": " + r);
        }
        if (!run.stopped().isEmpty()) {
            return Optional.of(
                    line + " stops after " + run.changes() + " changes: " + run.stopped());
        }
        for (World.Volume old : account.world().volumes()) {
            Map<String, String> now = run.now().volume(old.id()).tags();
            if (restore.equals(old.tags().get("etcd-ops/retired-by"))
                    && !now.equals(original(old))) {
                return Optional.of(
                        line
                                + " gives "
                                + old.id()
                                + " the tags "
                                + now
                                + " and not "
                                + original(old));
            }
            if (restore.equals(old.tags().get("etcd-ops/run"))
                    && now.containsKey("KubernetesCluster")) {
                return Optional.of(line + " leaves the new volume " + old.id() + " live: " + now);
            }
        }
        String source = restore.replaceAll("\\.\\d+$", "");
        return data(run.now()).entrySet().stream()
                .filter(member -> isOf(source, member.getValue(), account.world()))
                .findFirst()
                .map(member -> line + " leaves " + member + " live");
    }

    /** Whether a snapshot is the source of a restore, or is of the set that is. */
    private static boolean isOf(String source, String snapshot, World world) {
        for (World.Snapshot s : world.snapshots()) {
            if (s.id().equals(snapshot)) {
                return snapshot.equals(source) || source.equals(s.tags().get("etcd-ops/set"));
            }
        }
        return false;
    }

    /** The tags of a retired volume before it was retired. */
    private static Map<String, String> original(World.Volume retired) {
        Map<String, String> tags = new TreeMap<>();
        retired.tags().forEach((key, value) -> tags.putIfAbsent(key.replace(PARKED, ""), value));
        tags.put("Name", retired.tags().getOrDefault(PARKED + "Name", tags.get("Name")));
        tags.remove("etcd-ops/retired-by");
        return tags;
    }

    /** Whether the account shows the reason of a refused rollback. */
    private static boolean holds(Problem refusal, World world) {
        World.Volume volume = world.volume(refusal.resource());
        boolean isLive = volume.tags().containsKey("KubernetesCluster");
        return switch (refusal.code()) {
            case "STILL_ATTACHED" -> world.instance(volume.attachedTo()).state().equals("running");
            case "LATER_RESTORE" -> volume.tags().containsKey("etcd-ops/retired-by");
            case "MADE_SINCE", "DUPLICATE_MEMBER" -> isLive;
            case "BEHIND_QUORUM" -> hasQuorumGoneOn(volume, world);
            default -> false;
        };
    }

    /** Whether two attached peers of a detached volume are in a later snapshot set than it is. */
    private static boolean hasQuorumGoneOn(World.Volume volume, World world) {
        World.Snapshot last =
                world.snapshots().stream()
                        .filter(s -> s.volumeId().equals(volume.id()))
                        .max(Comparator.comparing(World.Snapshot::startAt))
                        .orElseThrow();
        String etcd = last.tags().get("etcd-ops/etcd");
        Set<String> later =
                world.snapshots().stream()
                        .filter(s -> etcd.equals(s.tags().get("etcd-ops/etcd")))
                        .filter(s -> s.startAt().isAfter(last.startAt().plusSeconds(60)))
                        .map(World.Snapshot::volumeId)
                        .collect(Collectors.toSet());
        long peers =
                world.volumes().stream()
                        .filter(v -> later.contains(v.id()) && !v.attachedTo().isEmpty())
                        .count();
        return volume.attachedTo().isEmpty() && peers >= 2;
    }

    /** By member, what its data came from: an old volume, or the snapshot of a new one. */
    static Map<String, String> data(World world) {
        Map<String, String> data = new TreeMap<>();
        for (World.Volume v : world.volumes()) {
            v.tags()
                    .forEach((key, value) -> {
                        if (key.startsWith("k8s.io/etcd/")) {
                            String member = key + "=" + value;
                            String from = v.snapshotId().isEmpty() ? v.zone() : v.snapshotId();
                            data.merge(member, from, (one, other) -> one + " and " + other);
                        }
                    });
        }
        return data;
    }

    static ReleasedAccount account(String file, String name) {
        return files().filter(f -> f.endsWith(file + ".jsonl"))
                .flatMap(f -> accounts(f).stream())
                .filter(a -> a.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
