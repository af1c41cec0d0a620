package restoretest;

import cluster.Plural;

import image.Inspected;
import image.Judged;

import report.Report;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What real etcds made of the data of an etcd cluster.
 *
 * @param because in one sentence
 * @param members those whose data was started, in this order
 * @param served empty where nothing is proved
 * @param took with the time in which the data was brought to this machine
 */
public record Proof(
        Judged etcd, String because, List<Member> members, Optional<Served> served, Duration took) {
    /** So many kinds of objects stand in the table; the report has all. */
    private static final int SHOWN = 8;

    /**
     * @param version of the etcd that was started
     * @param why it serves nothing; empty where it does
     */
    public record Member(Inspected of, String version, String why) {}

    /**
     * What every member serves.
     *
     * @param hash of all keys and values up to the revision
     * @param after the start of the first member
     */
    public record Served(long revision, long hash, ServedKeys keys, Duration after) {}

    public List<String> alarms() {
        return served.map(s -> s.keys.alarms()).orElse(List.of());
    }

    public boolean isProved() {
        return served.isPresent();
    }

    /** Whether every member serves of which there is a snapshot. */
    public boolean isWhole() {
        return isProved()
                && members.size() == etcd.snapshots().size()
                && members.stream().allMatch(member -> member.why.isEmpty());
    }

    /**
     * When the cluster was last written to, by the data itself or else by the times of its files.
     */
    private Optional<Instant> lastWriteAt() {
        return served.flatMap(s ->
                s.keys.renewedAt()
                        .or(() ->
                                members.stream()
                                        .flatMap(member -> member.of.copies().stream())
                                        .filter(copy -> !copy.isTrashed())
                                        .flatMap(copy -> copy.writtenAt().stream())
                                        .max(Comparator.naturalOrder())));
    }

    public void fill(ObjectNode node) {
        node.put("etcd", etcd.etcd())
                .put("verdict", isProved() ? "proved" : "not_proved")
                .put("because", because);
        ArrayNode started = node.putArray("members");
        for (Member member : members) {
            started.addObject()
                    .put("member", member.of.label())
                    .put("snapshot", member.of.resource())
                    .put("etcd_version", member.version)
                    .put("serves", member.why.isEmpty())
                    .put("why", member.why.isEmpty() ? null : member.why);
        }
        node.put("revision", served.map(Served::revision).orElse(null))
                .put("hashkv", served.map(Served::hash).orElse(null))
                .put("keys", served.map(s -> s.keys.count()).orElse(null));
        ObjectNode objects = node.putObject("objects");
        served.ifPresent(s -> s.keys.objects().forEach(objects::put));
        node.put("last_write_at", lastWriteAt().map(Report::second).orElse(null))
                .put("entries_at_risk", etcd.order().atRisk())
                .put("served_after_ms", served.map(s -> s.after.toMillis()).orElse(null))
                .put("took_ms", took.toMillis());
    }

    /** The verdict, as the table begins with it. */
    public String verdict() {
        return etcd.etcd() + "  " + (isProved() ? "PASSED" : "FAILED") + "  " + because;
    }

    /** What else there is to say, in sentences. */
    public List<String> sentences() {
        List<String> said = new ArrayList<>();
        members.stream()
                .map(Member::why)
                .filter(why -> !why.isEmpty() && isProved())
                .forEach(said::add);
        if (served.isEmpty()) {
            return said;
        }
        Served all = served.get();
        said.add(
                Plural.of(all.keys.count(), "key")
                        + " at revision "
                        + all.revision
                        + objects(all.keys.objects()));
        lastWriteAt().ifPresent(at -> said.add("last write " + Report.second(at)));
        long atRisk = etcd.order().atRisk();
        if (atRisk > 0) {
            String first =
                    members.subList(0, etcd.order().quorum()).stream()
                            .map(member -> member.of.label())
                            .collect(Collectors.joining(" and "));
            String lost = Plural.of(atRisk, "WAL entry");
            said.add(first + " started first; another order could lose " + lost);
        }
        said.add("up after " + seconds(all.after) + ", " + seconds(took) + " in total");
        return said;
    }

    private static String objects(Map<String, Long> objects) {
        if (objects.isEmpty()) {
            return "";
        }
        List<String> most = new ArrayList<>();
        objects.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(SHOWN)
                .forEach(kind -> most.add(kind.getValue() + " " + kind.getKey()));
        int more = objects.size() - most.size();
        return ": "
                + String.join(", ", most)
                + (more == 0 ? "" : " and " + Plural.of(more, "more kind"));
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
