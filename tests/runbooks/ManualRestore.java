package runbooks;

import runbooks.RunbookPage.Block;

import java.util.List;

/** The blocks of the procedure in manual-restore.md, in their order. */
enum ManualRestore {
    SAVE,
    REVIEW,
    STOP,
    PLAN,
    APPLY,
    START_QUORUM,
    READ_LAST_KEY,
    REST,
    START_ALL;

    static List<Block> all() {
        return RunbookPage.read("runbooks/manual-restore.md").section("Procedure");
    }

    Block block() {
        return all().get(ordinal());
    }

    /** This block and the following ones, up to and including the last. */
    List<Block> upTo(ManualRestore last) {
        return all().subList(ordinal(), last.ordinal() + 1);
    }
}
