package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docs.RepositoryTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Checkout;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rules that keep the runbooks correct when they are repeated or combined. */
class RunbookConsistencyTest {
    private static String read(String file) {
        return RepositoryTest.read(Checkout.root().resolve("runbooks/" + file));
    }

    private static Stream<String> pages() {
        return RunbookFormTest.pages()
                .map(page -> String.join("\n", page.lines()).replace("\\\n", " "));
    }

    private static Stream<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group());
    }

    private static void assertNoPageHas(String regex) {
        assertEquals(List.of(), pages().flatMap(page -> matches(regex, page)).toList());
    }

    @Test
    void no_snapshot_set_has_a_fixed_name() {
        assertNoPageHas("snapshot-all[^`\n]*--set[\", ]+\\w.*");
    }

    @Test
    void every_safety_set_is_protected_from_pruning() {
        assertNoPageHas("(?m)^\\./jbang snapshot-all(?!.*(--keep-for|--iam-policy|TRIAL)).*");
    }

    @Test
    void every_shell_function_that_a_page_uses_is_listed() {
        String index = read("../docs/shell-functions.md");
        Set<String> words =
                pages().flatMap(page -> matches("\\w+", page)).collect(Collectors.toSet());
        assertEquals(
                List.of(),
                matches("(?m)^\\w+_\\w+(?=\\(\\))", read("commands.sh") + read("on-a-node.sh"))
                        .filter(name -> words.contains(name) && !index.contains("`" + name))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"before-maintenance.md", "manual-restore.md", "restore-s3-backup.md"})
    void kops_update_is_previewed_in_an_earlier_block(String file) {
        String page = read(file);
        Matcher apply = Pattern.compile("(kops update cluster[ a-z-]*) --yes").matcher(page);
        assertTrue(apply.find());
        assertTrue(page.substring(0, apply.start()).contains(apply.group(1) + "\n```"));
    }
}
