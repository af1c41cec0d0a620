package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.PracticeFixture;

import support.Checkout;
import support.Processes;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The real promtool evaluates our rules on the metrics that the check writes. */
class PrometheusRulesTest {
    private static final Path RULES = Checkout.root().resolve("runbooks/prometheus-rules.yml");
    private static final String FAILS = "EtcdOpsCheckFails";

    @TempDir private Path folder;
    private final List<Map<String, Object>> tests = new ArrayList<>();

    @Test
    void each_rule_links_to_a_heading_of_a_runbook() throws IOException {
        String rules = Files.readString(RULES);
        List<MatchResult> links =
                Pattern.compile("runbook_url: (\\S+)#(\\S+)").matcher(rules).results().toList();

        assertEquals(rules.split("- alert:").length - 1, links.size());
        for (MatchResult link : links) {
            String page = Files.readString(Checkout.root().resolve(link.group(1)));
            String heading = "## " + link.group(2).replace('-', ' ') + "\n";
            assertTrue(page.toLowerCase(Locale.ROOT).contains(heading), link::group);
        }
    }

    @Tag("slow")
    @Test
    void each_danger_pages() throws Exception {
        Dangers.real().forEach(account -> expect(check(account), 5, FAILS));

        runPromtool();
    }

    @Tag("slow")
    @Test
    void a_precaution_is_an_alert_of_its_own() throws Exception {
        expect(check(Dangers.withPrecaution()), 5, "EtcdOpsPrecautionDue");

        runPromtool();
    }

    @Tag("slow")
    @Test
    void a_check_that_has_stopped_or_never_ran_pages() throws Exception {
        ScheduledCheck healthy = check(Dangers.healthy());
        expect(healthy, 130);
        expect(healthy, 180, "EtcdOpsCheckDoesNotRun");
        expect(
                new ScheduledCheck(healthy.account(), healthy.ran(), List.of()),
                60,
                "EtcdOpsCheckDoesNotRun");

        runPromtool();
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"OURS, true", "DLM, true"})
    void an_ordinary_life_fires_no_rule(OrdinaryLife.Tool tool, boolean hasStore) throws Exception {
        new OrdinaryLife(
                        tool,
                        hasStore,
                        account -> expect(ScheduledCheck.in(account, hasStore, folder), 65))
                .live();

        runPromtool();
    }

    private ScheduledCheck check(Account account) {
        return ScheduledCheck.in(account, true, folder);
    }

    /** Exactly these alerts fire so many minutes after the check. */
    private void expect(ScheduledCheck check, int minutes, String... alerts) {
        List<Map<String, Object>> firing = new ArrayList<>();
        for (String alert : alerts) {
            firing.add(Map.of("labels", "{alertname=\"" + alert + "\"}", "value", 1));
        }
        String query = "group by (alertname) (ALERTS{alertstate=\"firing\"})";
        tests.add(
                Map.of(
                        "name", check.account().name(),
                        "interval", "1m",
                        "input_series", series(check),
                        "promql_expr_test",
                                List.of(
                                        Map.of(
                                                "expr",
                                                query,
                                                "eval_time",
                                                minutes + "m",
                                                "exp_samples",
                                                firing))));
    }

    /** promtool's clock begins at 0, so the times in the samples are moved there. */
    private static List<Map<String, String>> series(ScheduledCheck check) {
        List<Map<String, String>> series = new ArrayList<>();
        for (String line : check.metrics()) {
            String[] sample = line.split(" ");
            if (!line.startsWith("#")) {
                String value =
                        sample[0].contains("timestamp")
                                ? ""
                                        + (Long.parseLong(sample[1])
                                                - check.account().now().getEpochSecond())
                                : sample[1];
                series.add(Map.of("series", sample[0], "values", value + "+0x200"));
            }
        }
        return series;
    }

    private void runPromtool() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("promtool"), "promtool is not installed");
        Files.copy(RULES, folder.resolve("rules.yml"));
        Map<String, Object> file = Map.of("rule_files", List.of("rules.yml"), "tests", tests);
        new ObjectMapper().writeValue(folder.resolve("test.yml").toFile(), file);

        Processes.Ended ended =
                Processes.run(
                        folder,
                        "sh",
                        "-c",
                        "promtool check metrics <metrics.prom && promtool test rules test.yml");

        assertEquals(0, ended.code(), ended.out() + ended.err());
    }
}
