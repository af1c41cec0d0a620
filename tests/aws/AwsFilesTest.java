package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ec2.Ec2Queries;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the SDK cannot read in the AWS files is an error. Connections are only made here, and call
 * nobody.
 */
class AwsFilesTest {
    @TempDir private Path folder;
    private String region;
    private String file;

    @BeforeEach
    void withoutRegion() {
        region = System.clearProperty("aws.region");
        file = System.getProperty("aws.configFile");
    }

    @AfterEach
    void restore() {
        put("aws.region", region);
        put("aws.configFile", file);
    }

    private static void put(String property, String value) {
        if (value == null) {
            System.clearProperty(property);
        } else {
            System.setProperty(property, value);
        }
    }

    private String region(byte[] config) throws IOException {
        System.setProperty(
                "aws.configFile", Files.write(folder.resolve("config"), config).toString());
        Connection connection =
                Connection.open(Optional.empty(), Optional.of("prod"), Optional.empty(), Map.of());
        new Ec2Queries(connection); // the SDK looks into the files again when it makes a client
        return connection.region();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[profile prod]\nregion = eu-west-3",
                "[profile prod]\r\nregion=eu-west-3\r\n",
                "[profile   prod]\nregion = eu-west-3",
                "[profile prod]\nregion = eu-west-3\n[profile 'a b']\n[profile c]\nREGION = x",
                "# mine\n"
                        + "[default]\n"
                        + "region = eu-west-1\n\n"
                        + "[profile prod]\n"
                        + "s3 =\n"
                        + "  region = x\n"
                        + "region = eu-west-3"
            })
    void the_region_of_a_profile_is_found(String config) throws IOException {
        assertEquals("eu-west-3", region(config.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-8"})
    void an_encoding_that_aws_does_not_read_is_refused(String saved) throws IOException {
        byte[] config = "\ufeff[profile prod]\nregion = eu-west-3".getBytes(Charset.forName(saved));
        mustFail(config, "as UTF-8 without a byte-order mark");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    [profile prod];  region = eu-west-3                    | line 2 is neither
                    [profile prod];region: eu-west-3                       | line 2 is neither
                    [profile prod];credential_process: vault --role=ops    | line 2 is neither
                    [profile prod];[profile "prod"];role_arn = r           | line 2 is neither
                    [profile prod];region = "eu-west-3"                    | is not a valid region
                    [profile prod];Endpoint_URL = http://127.0.0.1:1       | prod: BAD_SETTING: write 'Endpoint_URL' in lower
                    [profile prod];source_profile = b;[profile b];ROLE_ARN = r | b: BAD_SETTING: write 'ROLE_ARN' in lower
                    [profile prod];services = s;[services s];EC2 =;  endpoint_url = x | write 'EC2.endpoint_url' in lower
                    """)
    void what_only_the_aws_cli_reads_is_never_skipped(String config, String why)
            throws IOException {
        mustFail(config.replace(';', '\n').getBytes(StandardCharsets.UTF_8), why);
    }

    @Test
    void a_wrong_line_keeps_its_number() throws IOException {
        mustFail(
                "# mine\n\n[profile prod]\nregion eu-west-3".getBytes(StandardCharsets.UTF_8),
                "line 4 is neither");
    }

    @Test
    void the_roles_of_source_profiles_are_found_also_in_a_circle() throws IOException {
        String config =
                "[profile a]\nrole_arn = r\nsource_profile = b\n[profile b]\nrole_arn = k\nsource_profile = a";
        System.setProperty(
                "aws.configFile", Files.writeString(folder.resolve("config"), config).toString());

        assertEquals(List.of("r", "k"), AwsSettings.roles(Optional.of("a"), Map.of()));
        AwsFailure unknown =
                assertThrows(AwsFailure.class, () -> AwsSettings.checked(Map.of(), "other"));
        assertEquals(Set.of("a", "b"), Set.copyOf(unknown.profiles()));
    }

    private void mustFail(byte[] config, String why) throws IOException {
        try {
            assertEquals("a failure", region(config));
        } catch (AwsFailure failure) {
            assertTrue(failure.getMessage().contains(why), failure.getMessage());
        }
    }
}
