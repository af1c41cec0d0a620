package scripts.recovery.observe;

import aws.Connection;

import output.Console;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.FileCheck;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has the nodes check the files of the members that do not answer. A check copies a member's data,
 * so it is repeated only if the member has run or was restarted since.
 */
final class FileChecks {
    /** The data of one member, until it is moved or created again. */
    record Data(String volume, String token, List<String> inodes) {
        static Data of(MemberDisk disk) {
            return new Data(
                    disk.volumeId(), disk.token(), disk.directories().orElseThrow().inodes());
        }
    }

    /**
     * @param manager the process of etcd-manager at the time of the check
     */
    private record Checked(FileCheck check, Optional<String> manager, boolean hadExited) {}

    private final NodeQueries queries;
    private final Console console;
    private final Map<Data, Checked> results = new HashMap<>();
    private boolean isFirstLook = true;

    FileChecks(NodeQueries queries, Console console) {
        this.queries = queries;
        this.console = console;
    }

    /** The volumes on which a check has met an I/O error. */
    Set<String> unreadableVolumes() {
        return results.keySet().stream()
                .filter(data -> results.get(data).check.is(FileCheck.Result.IO_ERROR))
                .map(Data::volume)
                .collect(Collectors.toSet());
    }

    void forget(String volume) {
        results.keySet().removeIf(data -> data.volume.equals(volume));
    }

    /** The same state, with the results. */
    Observation addTo(Observation now) {
        Map<String, Node> nodes = new LinkedHashMap<>();
        now.nodes().forEach(node -> nodes.put(node.id(), node));
        for (String etcd : now.etcdNames()) {
            List<MemberDisk> silent = new ArrayList<>();
            for (MemberDisk disk : now.disks(etcd)) {
                if (disk.state().token().isEmpty()) {
                    continue;
                }
                if (answers(etcd, disk.node().orElseThrow())) {
                    results.remove(Data.of(disk));
                } else {
                    silent.add(disk);
                }
            }
            check(etcd, silent.stream().filter(disk -> isDue(etcd, disk)).toList());
            for (MemberDisk disk : silent) {
                Checked known = results.get(Data.of(disk));
                if (known != null) {
                    FileCheck check =
                            now.commits(etcd).awaits(disk.member())
                                    ? known.check.ofAwaitedMember()
                                    : known.check;
                    nodes.compute(
                            disk.nodeId(),
                            (id, node) -> node.with(etcd, member -> member.checked(check)));
                }
            }
        }
        isFirstLook = false;
        return now.with(List.copyOf(nodes.values()));
    }

    private static boolean answers(String etcd, Node node) {
        return node.member(etcd).serves() || node.member(etcd).revision().isPresent();
    }

    /** Later in a run, a silent member is usually one that the run has stopped or just started. */
    private boolean isDue(String etcd, MemberDisk disk) {
        Node node = disk.node().orElseThrow();
        Checked known = results.get(Data.of(disk));
        if (known != null) {
            boolean isNewFailure =
                    !known.hadExited || !known.manager.equals(node.member(etcd).manager());
            return !known.check.isUnusable()
                    && node.member(etcd).hasExited()
                    && node.member(etcd).manager().isPresent()
                    && isNewFailure;
        }
        if (node.member(etcd).manager().isPresent()) {
            return isFirstLook || node.member(etcd).hasExited();
        }
        // After a switch, the log is that of the old data. A pod that is stopped logs an exit too.
        boolean isSuspect =
                isFirstLook
                        ? node.member(etcd).hasManifest() || node.member(etcd).hasExited()
                        : node.member(etcd).hasManifest() && node.member(etcd).hasExited();
        return isSuspect && disk.hasStarted(disk.state().token());
    }

    private void check(String etcd, List<MemberDisk> disks) {
        Map<MemberDisk, Supplier<FileCheck>> answers = new LinkedHashMap<>();
        for (MemberDisk disk : disks) {
            answers.put(disk, Connection.beside(() -> queries.checkFiles(etcd, disk)));
        }
        if (!disks.isEmpty()) {
            console.err()
                    .println(
                            "Checking the files of "
                                    + etcd
                                    + "/"
                                    + String.join(" and ", MemberDisk.names(disks)));
        }
        answers.forEach((disk, answer) -> {
            Node node = disk.node().orElseThrow();
            results.put(
                    Data.of(disk),
                    new Checked(
                            answer.get(),
                            node.member(etcd).manager(),
                            node.member(etcd).hasExited()));
        });
    }
}
