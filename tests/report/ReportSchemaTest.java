package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import output.EtcdReport;

import support.Harness;
import support.ReportSchema;

import tags.ProblemCode;

import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.util.List;

/** The schema rejects broken reports, and allows for later additions. */
class ReportSchemaTest {
    private static ObjectNode report() {
        Report report = new EtcdReport("snapshot-all", InstantSource.system());
        report.add(Problem.warning(ProblemCode.SET_REUSED, "s1", "reused"));
        return report.json();
    }

    @Test
    void unknown_fields_and_codes_are_allowed() {
        ObjectNode report = report().put("added_later", 1);
        ((ObjectNode) report.at("/problems/0")).put("added_later", 1).put("code", "NEW_CODE");
        assertEquals(List.of(), ReportSchema.violations(report));
    }

    @ParameterizedTest
    @CsvSource({"outcome, fine", "took_ms, 12", "started_at, today", "format_version, 2.0"})
    void a_wrong_value_is_rejected(String field, String value) {
        assertEquals(1, ReportSchema.violations(report().put(field, value)).size());
    }

    @Test
    void the_harness_rejects_a_report_that_lacks_a_field() {
        ObjectNode report = report();
        ((ObjectNode) report.at("/problems/0")).remove("severity");
        assertThrows(AssertionError.class, () -> new Harness.Ran(0, report.toString(), ""));
    }

    @Test
    void every_outcome_is_allowed() {
        for (Outcome outcome : Outcome.values()) {
            assertEquals(
                    List.of(), ReportSchema.violations(report().put("outcome", outcome.word())));
        }
    }
}
