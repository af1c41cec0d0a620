package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import support.Harness;
import support.RestoreFixture;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** CreateTags may not know a volume that DescribeVolumes has already shown. */
class EventualConsistencyTest {
    private static final String NOT_FOUND = "InvalidVolume.NotFound";

    @Test
    void tagging_a_new_volume_is_tried_again() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            AtomicInteger attempts = new AtomicInteger();
            account.proxy()
                    .refuse(
                            NOT_FOUND,
                            call -> call.equals("CreateTags") && attempts.incrementAndGet() < 3);
            account.restoreKeeping().mustEnd("done", 0);
            assertEquals(3, attempts.get());
            assertEquals(List.of(account.only("main/c")), account.made());
        }
    }

    @Test
    void a_volume_that_stays_unknown_ends_the_restore() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            account.proxy().refuse(NOT_FOUND, "CreateTags"::equals);
            Harness.Ran ran = account.restoreKeeping().mustEnd("partial", 21);
            assertTrue(ran.errors().contains("CHANGED_MEANWHILE"), ran.shown());
        }
    }
}
