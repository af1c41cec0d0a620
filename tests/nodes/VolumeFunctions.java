package nodes;

import image.Flaw;
import image.Message;

import scripts.recovery.nodes.NodeCommands.Exit;
import scripts.recovery.state.ManagerState;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The functions that read or change the files of one member. */
record VolumeFunctions(
        Call call, Member member, Quorum quorum, Waits waits, List<String> violations) {
    static final Set<String> NAMES =
            Set.of(
                    "check_files",
                    "fetch_member",
                    "fetch_wal",
                    "fetch_database",
                    "replay_member",
                    "stage_database",
                    "discard_staged",
                    "switch_member",
                    "revert_member",
                    "write_first_state",
                    "set_aside",
                    "known_members",
                    "last_entries",
                    "find_entries",
                    "list_keys",
                    "page_checksums",
                    "key_checksums");

    Exit run() throws IOException {
        Disk disk = member.disk();
        if (call.is("switch_member", "revert_member", "set_aside") && !member.pod().isStopped) {
            return refuse("etcd is running");
        }
        switch (call.function()) {
            case "check_files" -> {
                return checkFiles(disk.data.get(call.argument(1)));
            }
            case "fetch_member" -> fetchMember(Path.of(call.argument(0), "data"));
            case "fetch_wal" -> fetchWal(Path.of(call.argument(0)));
            case "fetch_database" -> {
                if (!member.runs() || !member.pod().hasServed) {
                    return call.fail("etcd does not answer");
                }
                Files.write(
                        Path.of(call.argument(0)), disk.files(disk.token()).orElseThrow().backup());
            }
            case "replay_member" -> {
                return replay(Path.of(call.argument(0)), Path.of(call.argument(1)));
            }
            case "stage_database" -> stage();
            case "discard_staged" -> disk.staged.clear();
            case "switch_member" -> {
                if (!disk.staged.containsKey(call.argument(1))
                        && !disk.data.containsKey(call.argument(1))) {
                    return refuse("the data is not staged");
                }
                disk.switchTo(parseState(call.argument(2)));
                disk.stateFile = Optional.empty();
            }
            case "revert_member" -> disk.revert(call.argument(1));
            case "write_first_state" -> {
                if (!disk.isEmpty()) {
                    return refuse("the volume is not empty");
                }
                disk.state = Optional.of(parseState(call.argument(1)));
            }
            case "set_aside" -> {
                boolean isIntact = disk.current().isPresent() && !disk.isDamaged();
                if (isIntact && (member.pod().isCrashing || member.pod().isIsolated)) {
                    violations.add("a member was replaced although its files are intact");
                }
                disk.setAside();
            }

            case "known_members" -> {
                return member.runs()
                        ? call.succeed(quorum.listedBy(member))
                        : waits.part(call, 300, "curl: (7) Failed to connect");
            }
            case "last_entries" -> {
                return disk.files(call.argument(1))
                        .map(this::printLastEntries)
                        .orElse(Exit.SUCCESS);
            }
            case "find_entries" ->
                    call.arguments().stream().skip(2).map(Integer::valueOf).forEach(this::find);
            case "list_keys" -> {
                EtcdData data = disk.data.get(disk.token());
                data.listed(call.argument(0).replace("'", "")).values().forEach(call.output());
                call.succeed("revision=" + data.revision());
            }
            case "page_checksums", "key_checksums" -> call.succeed(checksum());
            default -> throw new IllegalArgumentException(call.function());
        }
        return Exit.SUCCESS;
    }

    private Exit checkFiles(EtcdData data) {
        if (data != null && data.damaged().isEmpty()) {
            call.output().accept("applied=" + Math.max(0, data.keys().size() - 1));
            return call.succeed("revision=" + data.revision());
        }
        call.output()
                .accept(
                        data == null
                                ? "the data has no WAL"
                                : "etcd does not start from the copy: " + member.pod().damageLog);
        return Exit.COPY_UNUSABLE;
    }

    /** As in its files, the commit and the database lack the last write. */
    private Exit printLastEntries(EtcdData data) {
        List<String> keys = member.disk().data.getOrDefault(data.token(), data).keys();
        int last = keys.size();
        if (last > 1 && !data.damaged().contains(EtcdData.Part.DATABASE)) {
            call.succeed("committed " + (last - 1) + " " + termOf(keys.get(last - 2)));
        }
        if (data.damaged().contains(EtcdData.Part.WAL)) {
            call.messages().accept("the WAL cannot be read to its end");
            return Exit.COPY_UNUSABLE;
        }
        return last > 1
                ? call.succeed("logged " + entry(keys, last), "committed " + entry(keys, last - 1))
                : Exit.SUCCESS;
    }

    private void find(int index) {
        List<String> keys = member.disk().keys();
        call.succeed(index > keys.size() ? "missing " + index : "found " + entry(keys, index));
    }

    private static String entry(List<String> keys, int index) {
        String key = keys.get(index - 1);
        return "%d %d %064x".formatted(index, termOf(key), key.hashCode());
    }

    /** The client writes only after an outage, and so in a later term. */
    private static int termOf(String key) {
        return key.startsWith("/write-") ? 3 : 2;
    }

    /** The real function refuses too, but recover must not rely on that. */
    private Exit refuse(String reason) {
        violations.add(call.function() + " although " + reason);
        return call.fail(reason);
    }

    private Optional<EtcdData> files() {
        return member.disk().files(call.argument(2));
    }

    private void fetchMember(Path folder) throws IOException {
        Files.createDirectory(folder);
        if (files().isPresent()) {
            files().get().write(folder);
        }
    }

    private void fetchWal(Path folder) throws IOException {
        Iterator<byte[]> newestFirst =
                files().stream()
                        .flatMap(data -> data.walFiles().reversed().values().stream())
                        .iterator();
        for (String name : List.of("1.gz", "2.gz")) {
            Files.write(
                    folder.resolve(name),
                    EtcdData.gzip(newestFirst.hasNext() ? newestFirst.next() : new byte[0]));
        }
    }

    private Exit replay(Path folder, Path to) throws IOException {
        try {
            Files.write(to, member.newData("copy", EtcdData.replay(folder)).backup());
            return Exit.SUCCESS;
        } catch (Flaw damaged) {
            call.output().accept("etcd does not start from the copy: " + damaged.getMessage());
            return Exit.COPY_UNUSABLE;
        }
    }

    private void stage() throws IOException {
        String token = call.argument(3);
        EtcdData data = member.newData(token, EtcdData.keysInBackup(Path.of(call.argument(0))));
        long revision = Long.parseLong(call.argument(4));
        if (call.argument(7).split(",").length != member.names().size()) {
            violations.add("a member is missing from the new cluster");
        }
        member.disk().staged.clear();
        member.disk()
                .staged
                .put(
                        token,
                        revision == 0
                                ? data
                                : data.bumpedTo(Math.max(revision, data.revision() + 1)));
        quorum.restored(token, member.names());
    }

    /** Only the wrong value is listed, as a page and as a key. */
    private String checksum() {
        String name =
                Base64.getEncoder()
                        .encodeToString(Disk.WRONG_VALUE.getBytes(StandardCharsets.UTF_8));
        return name + " " + (member.disk().hasWrongValue ? "b" : "a").repeat(64);
    }

    static ManagerState parseState(String base64) {
        Message state = new Message(Base64.getDecoder().decode(base64));
        return new ManagerState(
                new String(new Message(state.bytes(2)).bytes(5), StandardCharsets.UTF_8),
                new String(state.bytes(3), StandardCharsets.UTF_8));
    }
}
