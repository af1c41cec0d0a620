package image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import image.Member.Finding;
import image.Member.Kind;
import image.Member.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import cluster.Content;
import report.Problem;
import account.Snapshot;
import sets.SetProof;
import sets.SnapshotSet;

/** What snapshots of different health, of different members and of different etcd clusters can do together. */
class JudgedTest {

    /**
     * A snapshot is written ID@INDEX: the member's id is the last letter of its name, and its log ends there. Behind it may stand
     * !damaged or !unreadable, and =MEMBER for the member that its tags name. Members of the cluster 2 have capital letters.
     */
    private static Inspected snapshot(String text, List<Peer> peers) {
        String[] parts = text.split("[@!=]");
        Kind kind = text.contains("!damaged") ? Kind.DAMAGED : Kind.UNREADABLE;
        List<Finding> findings = text.contains("!") ? List.of(new Finding(kind, "")) : List.of();
        Optional<String> tagged = text.contains("=") ? Optional.of(text.substring(text.indexOf('=') + 1)) : Optional.empty();
        String id = parts[0];
        if (text.contains("!unreadable")) {
            return new Inspected(text, tagged.map(t -> "main"), tagged, Member.unread(""), List.of(), false, 0);
        }
        long last = Long.parseLong(parts[1]);
        return new Inspected(text, tagged.map(t -> "main"), tagged, new Member(id, id.equals(id.toLowerCase()) ? "1" : "2",
                "etcd-" + id, peers, 2, last, 2, last, 0, last, "3.5.0", "", false, 1, 0, findings), List.of(), false, 0);
    }

    @Test
    void a_learner_is_named_and_counts_for_no_quorum() {
        List<Peer> peers = List.of(new Peer("a", "", false, ""), new Peer("b", "", false, ""),
                new Peer("c", "", true, ""));
        Judged judged = Judged.of("main", List.of(snapshot("a@5", peers), snapshot("b@5!damaged", peers), snapshot("c@5", peers)));
        assertEquals("1/2 members can start (2 needed)", InspectionReport.able(judged));
        assertEquals(List.of("c is a learner: it does not vote or count toward quorum"), InspectionReport.problems(List.of(judged))
                .stream().map(Problem::summary).filter(s -> s.contains("learner")).toList());
    }

    /** As where its node has begun with an empty volume, and the old one was left. */
    @Test
    void the_data_of_a_member_that_was_made_anew_since_is_unfit() {
        Peer b = new Peer("b", "etcd-b", false, "");
        Inspected left = snapshot("a@5", List.of(new Peer("a", "etcd-a", false, ""), b));
        Inspected newer = snapshot("b@9", List.of(new Peer("x", "etcd-a", false, ""), b));
        Map<String, Content> contents = Judged.of("main", List.of(left, newer)).contents();
        assertEquals(Content.Kind.UNFIT, contents.get("a@5").kind());
        assertEquals(Content.Kind.SOUND, contents.get("b@9").kind());
    }

    @ParameterizedTest
    @CsvSource({"a@5=c,MISTAGGED", "A@5=c,UNFIT", "a@5!damaged=c,UNFIT"})
    void data_is_mistagged_only_if_nothing_else_is_wrong_with_it(String text, Content.Kind kind) {
        Judged judged = Judged.of("main", List.of(snapshot(text, List.of()), snapshot("b@9=b", List.of())));
        assertEquals(kind, judged.contents().get(text).kind());
    }

    /** As where tags were lost when the set was taken, or where members were added since. */
    @ParameterizedTest
    @CsvSource({"a b c,a b c,false", "a b c,a b,false", "a,a b c,true"})
    void a_set_is_of_no_use_where_data_lists_more_members(String recorded, String listed, boolean isRefuted) {
        List<Peer> peers = Stream.of(listed.split(" ")).map(m -> new Peer(m, "etcd-" + m, false, "")).toList();
        Snapshot saved = new Snapshot("a@5", "vol-1", "completed", 100, Instant.EPOCH, 20, false, "", "standard", "1", Map.of());
        SnapshotSet set = new SnapshotSet("s1", "c", "main", List.of(recorded.split(" ")), List.of(new SnapshotSet.Part("a", "", saved)));
        SetProof ofSet = Judged.ofSet("main", List.of(snapshot("a@5", peers))).proof();
        assertEquals(isRefuted, ofSet.of(set).against().containsKey("a@5"), "by the data in the set");

        SetProof silent = Judged.ofSet("main", List.of(snapshot("a@5", List.of()))).proof();
        Content survivor = Judged.of("main", List.of(snapshot("b@9", peers))).contents().get("b@9");
        assertEquals(isRefuted, silent.beside(List.of(survivor), set).against().containsKey("a@5"), "by a volume that is left");
    }

    /** It may be the last copy there is. */
    @Test
    void a_damaged_copy_is_kept_until_a_quorum_serves_without_it() {
        Judged last = Judged.of("main", List.of(snapshot("a@5!damaged", List.of())));
        assertEquals(List.of("do not delete the damaged data. Once the other members have a quorum, give this member an empty volume"),
                InspectionReport.problems(List.of(last)).stream().map(Problem::hint).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "a b c  | a@5 b@5 c@5                 | main any_order ab",
        "a b c  | a@5 b@5 c@9                 | main ordered ca",
        "a b c  | a@5 b@5 c@9!damaged         | main any_order ab",
        "a b c  | a@5 b@5 c!unreadable=c      | main ordered ab",
        "a b c  | a@5 b@5!damaged c!unreadable=c | main single a open",
        "a b c  | a@5 b@5!damaged c@5!damaged | main single a",
        "a b c  | a@5 b@5 a@7                 | main not_restorable mixed",
        "a b c  | a@5 b@5 C@5                 | main not_restorable mixed",
        "a b c  | a@5 b@5=c                   | main not_restorable mixed",
        "a b c  | a@5=a b@5=b                 | main any_order ab",
        "a b c? | a@5 b@5 c@9                 | main any_order ab",
        "a b    | a@5 b@5 c@9                 | main any_order ab",
        "a b c  | a@5 b@5 events-d@7          | main any_order ab, events not_restorable"})
    void snapshots_are_judged_by_etcd_cluster(String members, String snapshots, String expected) {
        List<Peer> peers = Stream.of(members.split(" ")).map(m -> new Peer(m.replace("?", ""), "", m.endsWith("?"), "")).toList();
        List<Inspected> all = new ArrayList<>();
        for (String text : snapshots.split(" ")) {
            all.add(snapshot(text, peers));
        }
        assertEquals(expected, Judged.of(all).stream().map(j -> (j.etcd() + " " + j.order().verdict().word() + " "
                + String.join("", j.order().first()) + (j.isMixed() ? "mixed" : "") + (j.isOpen() ? " open" : "")).strip())
                .collect(Collectors.joining(", ")));
    }
}
