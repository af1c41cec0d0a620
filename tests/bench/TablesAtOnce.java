package restore;

import cluster.DecisionsTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;
import practice.World;

/**
 * The tables of the pure tests as one test each. PIT starts each row of a table as a test of its own, which takes ten times as
 * long.
 */
class TablesAtOnce {
    @Test
    void truths() {
        DecisionsTest.rows().forEach(row -> row.checkDecisions(DecisionsTest.facts(row.world())));
    }

    @Test
    void refusals() {
        RestoreDecisionsTest.refusals().forEach(new RestoreDecisionsTest()::the_guards_alone_refuse);
    }

    @Test
    void restores() {
        for (Arguments row : RestoreDecisionsTest.restores().toList()) {
            new RestoreDecisionsTest().after_each_change_no_member_has_two_volumes_and_a_rollback_gives_every_tag_back(
                    (World) row.get()[0], (String) row.get()[1], (String) row.get()[2]);
        }
    }
}
