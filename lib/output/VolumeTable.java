package output;

import account.Volume;

import cluster.Content;
import cluster.VolumeSummary;

import report.Row;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The volumes that a question is about, with the facts that help to answer it. */
record VolumeTable(List<VolumeSummary> volumes, Instant now) {
    /** The rows are comments, so that the block around them stays safe to paste. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (VolumeSummary summary : volumes) {
            Volume volume = summary.volume();
            String member = summary.member().isEmpty() ? "unknown" : summary.member();
            String origin = volume.snapshot().isEmpty() ? "empty" : "from " + volume.snapshot();
            List<String> facts = new ArrayList<>();
            facts.add(summary.etcd() + "/" + member);
            facts.add(volume.zone());
            facts.add("created " + origin + " " + TimeText.ago(volume.createdAt(), now));
            facts.add(volume.attachedTo().map(node -> "on " + node).orElse(volume.state()));
            facts.add("data " + standing(summary));
            wal(summary).map(VolumeTable::position).ifPresent(facts::add);
            rows.add(Row.comment("- " + volume.id() + ": " + String.join(", ", facts)));
        }
        return rows;
    }

    void fill(ArrayNode json) {
        for (VolumeSummary summary : volumes) {
            Volume volume = summary.volume();
            ObjectNode node = json.addObject();
            node.put("volume", volume.id());
            node.put("etcd", summary.etcd());
            node.put("member", summary.member().isEmpty() ? null : summary.member());
            node.put("zone", volume.zone());
            node.put("origin", volume.snapshot().isEmpty() ? null : volume.snapshot());
            node.put("created_at", volume.createdAt().toString());
            node.put("node", volume.attachedTo().orElse(null));
            node.put("wal_term", wal(summary).map(Content::term).orElse(null));
            node.put("wal_index", wal(summary).map(Content::index).orElse(null));
            node.put("data", standing(summary));
        }
    }

    private static Optional<Content> wal(VolumeSummary summary) {
        return summary.data().filter(data -> data.index() > 0);
    }

    private static String position(Content data) {
        return "WAL term " + data.term() + " index " + data.index();
    }

    private static String standing(VolumeSummary summary) {
        return summary.standing().name().toLowerCase(Locale.ROOT);
    }
}
