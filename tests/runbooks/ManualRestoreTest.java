package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import runbooks.RunbookPage.Block;

import java.util.List;
import java.util.regex.Pattern;

/** manual-restore.md is short and plain enough to paste during an outage. */
class ManualRestoreTest {
    private static final RunbookPage PAGE = RunbookPage.read("runbooks/manual-restore.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @Test
    void a_restore_takes_at_most_ten_pastes_and_only_the_first_sets_values() {
        String shown = String.join("\n", PAGE.lines()).replaceAll("(?s)<!--.*?-->", "");
        List<String> pastes = BLOCK.matcher(shown).results().map(it -> it.group(1)).toList();
        assertTrue(pastes.size() <= 10, pastes::toString);
        assertEquals(
                List.of(pastes.getFirst()),
                pastes.stream()
                        .filter(Pattern.compile("(ETCDS|SET|DISCARD|FAILED|NAME)=").asPredicate())
                        .toList());
    }

    @Test
    void no_block_edits_output_or_has_a_parameter_expansion() {
        Pattern idiom = Pattern.compile("[|>]|\\$\\{|\\$\\(echo|(^|\\s)(sed|awk|jq|case|for) ");

        assertEquals(ManualRestore.values().length, ManualRestore.all().size());
        assertEquals(
                List.of(),
                PAGE.blocks().stream().map(Block::text).filter(idiom.asPredicate()).toList());
    }
}
