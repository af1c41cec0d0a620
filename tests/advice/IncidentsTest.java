package advice;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import year.Deployment;
import year.Inbox;

import java.nio.file.Path;
import java.time.Instant;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** In an incident, a team that has followed our advice is no worse off than one that has not. */
class IncidentsTest {
    /** None of these names anything that is only known during an incident. */
    private static final List<String> READERS =
            List.of(
                    "verify-quorum-volumes",
                    "verify-snapshots",
                    "list-snapshots",
                    "restore-volume --etcd main",
                    "fix-tags",
                    "recover");

    @TempDir private Path folder;

    private Account after(Incident incident, Team team) {
        Account account = new Account(team, folder);
        incident.happenTo(account);
        return account;
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void the_diagnosis_is_no_worse(Incident incident) {
        try (Account bare = after(incident, Team.BARE);
                Account advised = after(incident, Team.ADVISED)) {
            List<Executable> comparisons = new ArrayList<>();
            for (String line : READERS) {
                List<String> words = List.of(line.split(" "));
                comparisons.add(() -> advised.run(words).assertNoWorseThan(bare.run(words)));
            }
            assertAll(comparisons);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "ONE_VOLUME_DELETED, 7",
        "MAIN_DELETED, 5",
        "TWO_MEMBERS_DAMAGED, 7",
        "TAG_LOST, 7",
        "NODES_AND_TWO_VOLUMES_LOST, 7"
    })
    void the_prepared_role_recovers_the_same_keys(Incident incident, int keys) {
        try (Account bare = after(incident, Team.BARE);
                Account advised = after(incident, Team.ADVISED)) {
            List<String> role = List.of("recover");
            Result barePlan = bare.run(role);
            Result plan = advised.run(role);
            plan.assertNoWorseThan(barePlan);

            Result done = advised.run(confirming(plan), role);

            done.assertNoWorseThan(bare.run(confirming(barePlan)));
            assertEquals(0, done.ran().code(), done.ran().shown());
            List<String> served = new ArrayList<>(advised.nodes.quorum("main").keys());
            served.removeAll(advised.nodes.quorum("main").writes());
            assertEquals(Account.keys(keys), served);
        }
    }

    @Tag("ci")
    @Test
    void the_prepared_role_recovers_a_lost_quorum() {
        the_prepared_role_recovers_the_same_keys(Incident.TWO_VOLUMES_DELETED, Account.ALL_KEYS);
    }

    private static List<String> confirming(Result plan) {
        return List.of("recover", "--yes", "--plan", plan.report().get("plan_id").asString());
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TWO_VOLUMES_DELETED")
    void the_same_emails_arrive(Incident incident) {
        assertEquals(emailsAfter(incident, Team.BARE), emailsAfter(incident, Team.ADVISED));
    }

    @Tag("ci")
    @Test
    void a_lost_quorum_raises_the_alarm_of_the_check() {
        assertEquals(
                Set.of("VerifyAlarm"), emailsAfter(Incident.TWO_VOLUMES_DELETED, Team.ADVISED));
    }

    /** Returns the alarms that send them. */
    private Set<String> emailsAfter(Incident incident, Team team) {
        try (Account account = new Account(team, folder)) {
            account.runChecks()
                    .forEach((job, run) -> assertEquals(Optional.empty(), run.error(), job));
            account.stack.inbox().read();
            incident.happenTo(account);
            account.runChecks()
                    .forEach((job, run) -> assertFalse(run.log().contains("_UNREAD"), run.log()));
            return account.stack.inbox().read().stream()
                    .map(Inbox.Email::alarm)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    @Tag("ci")
    @Test
    void the_monthly_snapshot_set_has_survived_the_upgrade() {
        Instant oldest = History.get().times().get(0);
        assertEquals(Month.MARCH, oldest.atZone(ZoneOffset.UTC).getMonth());
    }

    @Tag("slow")
    @Test
    void the_schedule_goes_on_after_the_drill() {
        try (Account advised = after(Incident.NONE, Team.ADVISED)) {
            Map<String, Deployment.Run> runs = advised.runJobs(".*");
            assertEquals(6, runs.size());
            runs.forEach((job, run) -> assertEquals(Optional.empty(), run.error(), job));
        }
    }
}
