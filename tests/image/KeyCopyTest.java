package image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import image.Revisions.Revision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A history is a list of writes. A minus deletes a key, and ! compacts. */
class KeyCopyTest {
    private static final Map<String, String> KEYS =
            Map.of(
                    "public", KeyCopy.KUBE_PUBLIC,
                    "system", KubeSystem.KEY,
                    "service", "/registry/services/specs/default/kubernetes",
                    "compact", KeyCopy.COMPACTION_KEY);

    private static List<Revision> revisions(String history) {
        List<Revision> all = new ArrayList<>();
        Map<String, Revision> live = new HashMap<>();
        long number = 1;
        for (String word : history.split(" +")) {
            String name = word.replace("-", "");
            String key = KEYS.getOrDefault(name, "/registry/" + name);
            if (word.equals("!")) {
                all.retainAll(live.values());
            } else if (word.startsWith("-")) {
                all.add(new Revision(++number, key, 0, 0, new byte[0], true));
                live.remove(key);
            } else {
                live.put(key, put(++number, key, live.get(key)));
                all.add(live.get(key));
            }
        }
        return all;
    }

    private static Revision put(long number, String key, Revision before) {
        long createdAt = before == null ? number : before.createdAt();
        long version = before == null ? 1 : before.version() + 1;
        return new Revision(number, key, createdAt, version, new byte[0], false);
    }

    private static KeyCopy copy(String history) {
        KeyCopy copy = new KeyCopy();
        revisions(history).forEach(copy);
        return copy.endingAt(history.replace("!", "").strip().split(" +").length + 1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cut before the Services | system public service secret pod  | public system pod                                  | true
                    cut after them          | system public service volume pod  | public system pod service                          | true
                    cut before the last key | system public compact service pod | public system pod service                          | true
                    a key was created again | system public service secret pod  | public system pod service                          | true
                    then used               | system public service secret pod  | public system pod lease service !                  | true
                    then used for long      | system public compact service pod | public system pod service a a a a -a b compact !   | true
                    then only compacted     | system public service v w x pod   | public system pod service pod compact pod !        | true
                    the second restore      | public system pod service compact | public system pod                                  | true
                    finished                | system public compact service pod | public system pod service compact                  | false
                    then compacted          | system public compact service pod | public system pod service compact pod compact !    | false
                    then deleted            | system public service volume pod  | public system pod service volume -service -volume ! | false
                    deleted up to the last  | system public compact service pod | public system pod service compact -service !       | false
                    a name was used again   | system public a b c d e f g h i service v w pod | a b c d e f g h i public system pod service | false
                    of an earlier backup    | system public service pod volume  | public system pod service                          | false
                    of a very early backup  | system public service pod compact | public system pod service                          | false
                    never restored          | system public service pod         | system public service                              | false
                    """)
    void a_copy_is_partial_if_it_lacks_old_keys_of_the_replaced_data(
            String name, String replaced, String present, boolean isPartial) {
        KeyCopy copy = copy(present);
        KeyCopy.Comparison comparison = copy.comparison();
        revisions(replaced).forEach(comparison);

        assertEquals(
                isPartial, copy.isUnconfirmed() && comparison.showsMissingKeys(copy(replaced)));
    }

    @ParameterizedTest
    @CsvSource({
        "public system pod, true",
        "public system pod lease service, true",
        "public system pod service, false",
        "system public pod, false",
        "system pod, false"
    })
    void without_earlier_data_only_the_Service_of_the_API_tells(String history, boolean isPartial) {
        assertEquals(isPartial, copy(history).lacksApiService());
    }

    @Test
    void a_part_that_API_servers_have_used_for_a_week_is_kept() {
        assertFalse(
                copy("public system pod lease" + " compact".repeat(7 * 24 * 12)).isUnconfirmed());
    }

    @Test
    void keys_that_an_API_server_creates_again_do_not_move_the_end() {
        KeyCopy copy =
                copy(
                        "public system pod ranges/servicenodeports servicecidrs/kubernetes prioritylevelconfigurations/system");

        assertEquals("/registry/pod", copy.lastKey());
        assertEquals(4, copy.lastRevision());
    }
}
