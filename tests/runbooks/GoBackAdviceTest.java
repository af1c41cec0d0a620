package runbooks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Advice about going back that is only prose, so that no executed block checks it. */
class GoBackAdviceTest {
    private static String text(String page) {
        return String.join(" ", RunbookPage.read("runbooks/" + page + ".md").lines());
    }

    @Test
    void the_reader_is_told_not_to_downgrade_a_running_etcd() {
        assertFalse(text("go-back").contains("Set the old version"));
        assertTrue(text("go-back").contains("Do not lower etcd's minor version"));
    }

    @Test
    void the_reader_learns_what_does_not_go_back() {
        assertFalse(text("go-back").contains("the whole cluster goes back"));
        assertTrue(text("go-back").contains("kops reapplies its addons"));
    }

    @Test
    void the_rollback_page_leads_to_the_undo_of_a_rebuild_before_its_first_command() {
        String beforeCommands = text("undo-a-recovery").split("runbooks/commands.sh")[0];

        assertTrue(beforeCommands.contains("(#return-to-the-replaced-data)"));
    }
}
