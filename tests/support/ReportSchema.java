package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion;

import docs.RepositoryTest;

import java.io.IOException;
import java.util.List;

/** Validates reports against docs/report.schema.json. */
public final class ReportSchema {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonSchema SCHEMA =
            JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012)
                    .getSchema(
                            RepositoryTest.read(Checkout.root().resolve("docs/report.schema.json")),
                            SchemaValidatorsConfig.builder().formatAssertionsEnabled(true).build());

    private ReportSchema() {}

    public static List<String> violations(JsonNode report) {
        return SCHEMA.validate(report).stream().map(Object::toString).toList();
    }

    /** Fails if the output is an invalid report. Tables, policies and templates are ignored. */
    static void check(String output) {
        if (!output.startsWith("{") || !output.contains("\"run_id\"")) {
            return;
        }
        try {
            assertEquals(List.of(), violations(JSON.readTree(output)), "docs/report.schema.json");
        } catch (IOException malformed) {
            throw new AssertionError("The report is not JSON:\n" + output, malformed);
        }
    }
}
