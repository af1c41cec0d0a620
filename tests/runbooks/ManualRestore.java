package runbooks;

import runbooks.RunbookPage.Block;

import java.util.List;

/** The blocks of the procedure in manual-restore.md, in their order. */
enum ManualRestore {
    VALUES,
    SAVE,
    FIND_SET,
    NAME_SET,
    REVIEW,
    STOP,
    PLAN,
    APPLY,
    START_QUORUM,
    READ_LAST_KEY,
    REST,
    START_ALL;

    /** Stands for the operator who copies the name from the printed steps. */
    static final String NAME_PRINTED_SET =
            "SET=$(./jbang verify-quorum-volumes --inspect $FAILED | jq -r .recovery.source)";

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
