package tags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.TruthTable;

/** Two values that look equal are told apart wherever they stand beside each other. */
class CharactersTest {
    private static final String C = Worlds.CLUSTER;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            value = {
                "^main^ | ^main^",
                "^m\u00fcnchen^ | ^m\u00fcnchen^",
                "^two words^ | ^two words^",
                "^main ^ | ^'main ' (character 5 is SPACE)^",
                "^ main^ | ^' main' (character 1 is SPACE)^",
                "^main\u00a0^ | ^'main\\u00a0' (character 5 is NO-BREAK SPACE)^",
                "^m\u0430in^ | ^'m\\u0430in' (character 2 is CYRILLIC SMALL LETTER A)^",
                "^k\u200b8s^ | ^'k\\u200b8s' (character 2 is ZERO WIDTH SPACE)^",
                "^eu\u2011west^ | ^'eu\\u2011west' (character 3 is NON-BREAKING HYPHEN)^"
            })
    void an_odd_character_is_shown_and_named(String value, String shown) {
        assertEquals(shown, Characters.beside(value));
    }

    private static void mustShow(String value, String shown) {
        World world = Worlds.named("three-masters");
        String volume = TruthTable.vol("main", "c");
        try (Cloud cloud =
                Cloud.start(world.withVolume(volume, v -> v.tag("KubernetesCluster", value)))) {
            Harness.Ran judged = Harness.in(cloud).verify("--cluster", C, "-o", "table");
            assertTrue(
                    judged.out().replaceAll("\\s+", " ").contains("Its value is " + shown),
                    judged.out());
            Harness.Ran plan = Harness.in(cloud).fixTags("--cluster", C, "-o", "table");
            String change = "KubernetesCluster=" + C + ", was " + shown;
            assertTrue(plan.out().replaceAll("\\s+", " ").contains(change), plan.out());
        }
    }

    @Test
    void a_tag_with_a_final_blank_is_told_from_the_right_one() {
        mustShow(C + " ", "'" + C + " ' (character 18 is SPACE)");
    }

    @Test
    void a_tag_with_a_look_alike_letter_is_told_from_the_right_one() {
        mustShow(
                C.replace('a', '\u0430'),
                "'k8s.mycomp\\u0430ny.tld' (character 11 is CYRILLIC SMALL LETTER A)");
    }

    @Test
    void a_key_with_a_final_blank_is_told_from_the_right_one() {
        String volume = TruthTable.vol("main", "c");
        World world =
                Worlds.named("three-masters")
                        .withVolume(
                                volume,
                                v -> v.untag("KubernetesCluster").tag("KubernetesCluster ", C));
        try (Cloud cloud = Cloud.start(world)) {
            String said = Harness.in(cloud).verify().texts("problems", "summary").toString();
            assertTrue(
                    said.contains("The volume has 'KubernetesCluster ' (character 18 is SPACE)"),
                    said);
        }
    }

    @Test
    void a_typed_name_with_a_look_alike_letter_is_told_from_the_right_one() {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.Ran ran = Harness.in(cloud).verify("--cluster", C.replace('c', '\u0441'));
            assertTrue(
                    ran.mustEnd("refused", 20)
                            .err()
                            .contains("character 7 is CYRILLIC SMALL LETTER ES"),
                    ran.err());
        }
    }
}
