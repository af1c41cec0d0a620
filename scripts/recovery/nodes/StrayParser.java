package scripts.recovery.nodes;

import scripts.recovery.state.ManagerState;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.StrayCopy;
import scripts.recovery.state.VolumeFiles;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the lines of {@code describe_etcd_files} in {@code runbooks/on-a-node.sh}, and leaves out
 * the member's own files.
 *
 * @param statesBefore by token, the state file that a switch to it has replaced
 */
record StrayParser(
        Optional<ManagerState> state,
        Map<String, ManagerState> statesBefore,
        VolumeFiles.Directories directories) {
    private static final Pattern LINE = Pattern.compile("(\\d{1,12}) (.+)");

    /** With the temporary files of etcd, and those that it keeps after a repair. */
    private static final Pattern IN_PLACE =
            Pattern.compile(
                    "data/([^/]+)/member/(wal/[^/]+\\.(wal|tmp|broken)"
                            + "|snap/(db|[^/]+\\.snap\\.db|(db\\.)?tmp[^/]*))");

    /** Newest first. */
    List<StrayCopy> parse(Fields volume) {
        Map<String, Instant> written = new TreeMap<>();
        NavigableSet<Instant> ownWal = new TreeSet<>(Set.of(Instant.EPOCH));
        volume.all("wal_set_aside").stream()
                .filter(seconds -> seconds.matches("\\d{1,12}"))
                .forEach(seconds -> ownWal.add(Instant.ofEpochSecond(Long.parseLong(seconds))));
        for (String line : volume.all("etcd_file")) {
            Matcher file = LINE.matcher(line);
            if (!file.matches()) {
                continue;
            }
            Instant at = Instant.ofEpochSecond(Long.parseLong(file.group(1)));
            String path = file.group(2);
            if (!isOwn(path)) {
                written.merge(copyOf(path), at, BinaryOperator.maxBy(Comparator.naturalOrder()));
            } else if (path.endsWith(".wal") && isCurrent(path.split("/")[1])) {
                ownWal.add(at);
            }
        }
        List<StrayCopy> copies = new ArrayList<>();
        written.forEach((path, time) -> copies.add(new StrayCopy(path, time, ownWal.last())));
        copies.sort(Comparator.comparing(StrayCopy::writtenAt).reversed());
        volume.optional("search_failed").ifPresent(any -> copies.add(StrayCopy.UNSEARCHED));
        return copies;
    }

    /** The files of one member or one WAL are one copy. */
    private static String copyOf(String file) {
        return file.replaceFirst("/(wal/[^/]+|snap/db)$|/[^/]+\\.wal$", "");
    }

    private boolean isOwn(String file) {
        Matcher inPlace = IN_PLACE.matcher(file);
        return inPlace.matches() && (isCurrent(inPlace.group(1)) || isOfSwitch(inPlace.group(1)));
    }

    private boolean isCurrent(String token) {
        return state.map(ManagerState::token)
                .filter(named -> !named.isEmpty())
                .or(directories::lastStarted)
                .equals(Optional.of(token));
    }

    /** A switch leaves the old data in place, even if no state file has named it. */
    private boolean isOfSwitch(String token) {
        boolean wasReplaced =
                statesBefore.values().stream().anyMatch(before -> before.token().equals(token));
        boolean wasSwitched = directories.tokens().stream().anyMatch(this::isRestored);
        boolean hasRunBefore = wasSwitched && directories.started().contains(token);
        return isRestored(token) || wasReplaced || hasRunBefore;
    }

    private boolean isRestored(String token) {
        return statesBefore.containsKey(token) || RecoveryRecord.timeOfToken(token).isPresent();
    }
}
