package scripts.recovery.nodes;

import cluster.VolumeHealth;

import scripts.recovery.state.ManagerState;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.NodeVolume;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.VolumeFiles;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the lines of {@code describe_here} in {@code runbooks/on-a-node.sh} on one volume. */
record VolumeParser(Fields fields, boolean isMounted, boolean isEmpty) {
    /**
     * A mount that has failed because of the volume, and not of the node, as mount-utils 0.35.3
     * (mount_linux.go) and mount of util-linux 2.38 report it.
     */
    private static final String FILE_SYSTEM_FAULT =
            "'fsck' found errors|bad superblock|can't read superblock|Structure needs cleaning"
                    + "|Bad message|Input/output error";

    private static final Pattern MOUNT_FAULT =
            Pattern.compile("unable to mount master volume.*(" + FILE_SYSTEM_FAULT + ")");
    private static final Pattern ID = Pattern.compile("vol-[0-9a-z]+");
    private static final long KIB = 1024;

    static Map<String, NodeVolume> all(Fields node, Collection<NodeMember> members)
            throws Fields.Incomplete {
        List<String> mounted = Fields.words(node.required("mounted_volumes"));
        List<String> empty = Fields.words(node.required("empty_volumes"));
        Map<String, String> mountErrors = mountErrors(members);
        mounted.forEach(mountErrors::remove);
        Set<String> ids = new TreeSet<>(mounted);
        ids.addAll(mountErrors.keySet());
        node.startingWith("vol-").keySet().forEach(name -> ids.add("vol-" + name.split("\\.")[0]));
        Map<String, NodeVolume> volumes = new TreeMap<>();
        for (String id : ids) {
            VolumeParser parser =
                    new VolumeParser(node.below(id), mounted.contains(id), empty.contains(id));
            volumes.put(id, parser.parse(Optional.ofNullable(mountErrors.get(id))));
        }
        return volumes;
    }

    /** By volume, because a log can be that of an earlier one. */
    private static Map<String, String> mountErrors(Collection<NodeMember> members) {
        Map<String, String> errors = new TreeMap<>();
        for (NodeMember member : members) {
            Optional<String> line =
                    member.diagnostics()
                            .ifRead()
                            .flatMap(found -> found.startLog().lastMatch(MOUNT_FAULT));
            if (line.isPresent()) {
                String error =
                        line.get()
                                .replaceFirst(".*?(?=" + FILE_SYSTEM_FAULT + ")", "")
                                .replaceFirst("\\\\n.*|\"$", "");
                ID.matcher(line.get()).results().forEach(id -> errors.put(id.group(), error));
            }
        }
        return errors;
    }

    private NodeVolume parse(Optional<String> mountError) {
        VolumeHealth health =
                switch (fields.optional("probe").orElse("unknown")) {
                    case "works" -> VolumeHealth.WORKS;
                    case "slow" -> VolumeHealth.PENDING;
                    case "hangs" -> VolumeHealth.HANGS;
                    case "io_errors" -> VolumeHealth.IO_ERRORS;
                    case "read_only" -> VolumeHealth.READ_ONLY;
                    default ->
                            mountError.isPresent()
                                    ? VolumeHealth.UNMOUNTABLE
                                    : VolumeHealth.UNKNOWN;
                };
        return new NodeVolume(
                isMounted,
                health,
                mountError,
                fields.optional("no_file_system").isPresent(),
                fields.part(this::files));
    }

    private VolumeFiles files() throws Fields.Incomplete {
        Map<String, ManagerState> before = new TreeMap<>();
        fields.startingWith("state-before-")
                .forEach((token, file) -> before.put(token, ManagerState.parse(file)));
        Optional<ManagerState> state = fields.required("state").map(ManagerState::parse);
        VolumeFiles.Directories directories = directories();
        return new VolumeFiles(
                isEmpty,
                state,
                before,
                directories,
                new StrayParser(state, before, directories).parse(fields),
                new VolumeFiles.Space(
                        fields.number("used_kib") * KIB,
                        fields.number("free_kib") * KIB,
                        fields.number("staged_kib") * KIB),
                fields.certificates(),
                Fields.words(fields.optional("damaged_keys")),
                fields.all("record").stream().findFirst());
    }

    private VolumeFiles.Directories directories() throws Fields.Incomplete {
        return new VolumeFiles.Directories(
                Fields.words(fields.required("tokens")),
                Fields.words(fields.required("started")),
                fields.optional("last_started"),
                fields.optional("was_reset").isPresent(),
                Fields.words(fields.optional("accepted")),
                trashed(),
                Fields.words(fields.required("inodes")));
    }

    private List<Trashed> trashed() throws Fields.Incomplete {
        List<Trashed> all = new ArrayList<>();
        for (Map.Entry<String, String> line : fields.startingWith("trashed.").entrySet()) {
            if (!line.getValue().matches("\\d{1,12} \\d{1,12}")) {
                throw fields.lacks("trashed." + line.getKey());
            }
            List<Instant> times =
                    Stream.of(line.getValue().split(" "))
                            .map(Long::valueOf)
                            .map(Instant::ofEpochSecond)
                            .toList();
            all.add(new Trashed(line.getKey(), times.get(0), times.get(1)));
        }
        return all;
    }
}
