package store;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * What etcd-manager keeps for one etcd cluster. The names are those of etcd-manager v3.0.20260707, pkg/commands/vfs.go and
 * pkg/backup/vfs.go; they are the same since 2018.
 *
 * @param url      without a slash at its end
 * @param marker   {@code control/etcd-cluster-created}
 * @param markerFile its contents; undated if it is missing or could not be read
 * @param members  how many the spec wants; 0 without a spec
 * @param version  of etcd in the spec; empty without a spec
 * @param waiting  the backups that waiting commands restore
 * @param backups  names in the order of their time
 * @param files    by the name of the backup
 */
public record BackupStore(String etcd, String url, Marker marker, MarkerFile markerFile, int members, String version,
                          List<String> waiting, List<String> backups, Map<String, BackupFiles> files) {
    /**
     * Without the marker etcd-manager makes a new cluster. An empty marker is an error: it then does nothing at all
     * (v3.0.20260707, pkg/commands/vfs.go, IsNewCluster).
     */
    public enum Marker { MISSING, EMPTY, WRITTEN }

    /**
     * Backups that inspect-snapshot makes are numbered from here on. etcd-manager counts from 1 at each of its starts (pkg/etcd,
     * backup.go), and would take 25 years to come here.
     */
    public static final int FIRST_EXPORT = 900_000;

    private static final String SPEC = "control/etcd-cluster-spec";
    static final String MARKER = "control/etcd-cluster-created";
    private static final Pattern COMMAND = Pattern.compile("control/(.+/)?_command\\.json");
    private static final Pattern EXPORT = Pattern.compile(".*Z-(9\\d{5}|000000)");
    private static final Pattern BACKUP = Pattern.compile("((?:.+/)?([^/]+))/" + Pattern.quote(BackupFiles.META));
    /** What runbooks/commands.sh puts before the name of a backup, so that etcd-manager does not delete it by its age. */
    public static final String KEPT = "0-kept-";
    /** Other names without a time come first: nobody knows how old these are. */
    private static final Comparator<String> OLDEST_FIRST =
            Comparator.comparing((String name) -> time(name).orElse(Instant.MIN)).thenComparing(Comparator.naturalOrder());

    /**
     * @param files reads an object by its name in the listing
     * @param markers does the same for the marker
     */
    static BackupStore ofFiles(String etcd, String url, Map<String, S3Object> listing, Function<String, ControlFile> files,
                               Function<String, MarkerFile> markers) {
        Map<String, BackupFiles> backups = new TreeMap<>();
        listing.keySet().stream().map(BACKUP::matcher).filter(Matcher::matches)
                .forEach(meta -> backups.put(meta.group(2), BackupFiles.of(url, meta.group(1), listing)));
        ControlFile spec = listing.containsKey(SPEC) ? files.apply(SPEC) : ControlFile.EMPTY;
        MarkerFile markerFile = listing.containsKey(MARKER) ? markers.apply(MARKER) : MarkerFile.UNDATED;
        return new BackupStore(etcd, url, marker(listing), markerFile, spec.memberCount(), spec.etcdVersion(),
                listing.keySet().stream().filter(COMMAND.asMatchPredicate()).sorted()
                        .map(command -> files.apply(command).backupToRestore().orElse("?")).toList(),
                backups.keySet().stream().sorted(OLDEST_FIRST).toList(), backups);
    }

    /** The object without which etcd-manager makes a new cluster. */
    String markerUrl() {
        return url + "/" + MARKER;
    }

    private static Marker marker(Map<String, S3Object> listing) {
        if (!listing.containsKey(MARKER)) {
            return Marker.MISSING;
        }
        return listing.get(MARKER).size() == 0 ? Marker.EMPTY : Marker.WRITTEN;
    }

    /**
     * The newest that etcd-manager took, or else the newest export. An export is named after the time of a file, which a stale
     * member changes too.
     */
    public Optional<String> newest() {
        return last(without(BackupStore::isExport).backups).or(() -> last(backups));
    }

    private static Optional<String> last(List<String> names) {
        return names.stream().reduce((older, newer) -> newer);
    }

    /**
     * Whether each backup shows that a quorum served. etcd-manager takes one only when an etcd has listed the members
     * (v3.0.20260707, controller.go, run and updateClusterState). Since 3.5 etcd needs a leader for that (member.go, MemberList).
     */
    public boolean needsQuorum() {
        return !version.matches("(2\\..*|3\\.[0-4]\\..*)?");
    }

    /** By etcd cluster, a time at which a quorum served. */
    public static Map<String, Instant> served(List<BackupStore> stores) {
        Map<String, Instant> served = new TreeMap<>();
        stores.stream().filter(BackupStore::needsQuorum)
                .forEach(s -> s.without(BackupStore::isExport).newestAt().ifPresent(at -> served.put(s.etcd, at)));
        return served;
    }

    /** Whether inspect-snapshot made it. Its first release gave the number 0, which etcd-manager never gives. */
    public static boolean isExport(String backup) {
        return EXPORT.matcher(backup).matches();
    }

    /** The same store, as if these backups were not there. */
    public BackupStore without(Predicate<String> backup) {
        return new BackupStore(etcd, url, marker, markerFile, members, version, waiting,
                backups.stream().filter(backup.negate()).toList(),
                files);
    }

    /** The backups that etcd-manager took by itself, newest first. An export or a kept copy does not show that it still does. */
    public List<String> periodic() {
        return backups.stream().filter(BackupStore::isPeriodic).sorted(OLDEST_FIRST.reversed()).toList();
    }

    /** Only these are known to follow each other. */
    public static boolean isPeriodic(String name) {
        return !name.startsWith(KEPT) && !isExport(name) && time(name).isPresent();
    }

    public Optional<Instant> newestAt() {
        return newest().flatMap(BackupStore::time);
    }

    /** The newest backup that is no younger than this. */
    public Optional<String> newestUntil(Instant last) {
        return without(name -> time(name).filter(at -> !at.isAfter(last)).isEmpty()).newest();
    }

    /** A backup is named after its time, and a number follows: {@code 2026-11-21T02:00:00Z-000001}. */
    public static Optional<Instant> time(String backup) {
        String name = backup.startsWith(KEPT) ? backup.substring(KEPT.length()) : backup;
        try {
            return Optional.of(Instant.parse(name.contains("Z-") ? name.substring(0, name.indexOf("Z-") + 1) : name));
        } catch (DateTimeParseException notATime) {
            return Optional.empty();
        }
    }
}
