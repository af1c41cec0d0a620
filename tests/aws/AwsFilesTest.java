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
 * AWS files are read as the AWS CLI reads them. Connections are only made here, and call nobody.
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
                "[profile prod]\nREGION = eu-west-3",
                "[profile prod]\n  region = eu-west-3\n  output = json",
                "[profile prod]\n\toutput = json\n\tRegion = eu-west-3",
                "[profile \"prod\"]\nregion = eu-west-3",
                "[profile 'prod']\nregion = eu-west-3",
                "[profile   prod]\nregion = eu-west-3",
                "[profile prod]\nregion: eu-west-3",
                "[profile prod]\nregion = \"eu-west-3\"",
                "[profile prod]\nregion = 'eu-west-3'",
                "# mine\n"
                        + "[default]\n"
                        + "region = eu-west-1\n\n"
                        + "[profile prod]\n"
                        + "s3 =\n"
                        + "  Region = x\n"
                        + "region = eu-west-3"
            })
    void the_region_of_a_profile_is_found(String config) throws IOException {
        assertEquals("eu-west-3", region(config.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-16, UTF-16",
        "UTF-16LE, UTF-16",
        "UTF-16BE, UTF-16",
        "UTF-8, UTF-8 with a byte-order mark"
    })
    void an_encoding_that_aws_does_not_read_is_named(String saved, String named)
            throws IOException {
        String mark = saved.equals("UTF-8") ? "\ufeff" : "";
        byte[] config =
                (mark + "[profile prod]\nregion = eu-west-3").getBytes(Charset.forName(saved));
        mustFail(config, "saved as " + named + ",");
    }

    @Test
    void a_wrong_line_keeps_its_number() throws IOException {
        mustFail(
                "# mine\n\n[profile prod]\nregion eu-west-3".getBytes(StandardCharsets.UTF_8),
                "line 4 is neither");
    }

    @Test
    void a_profile_name_can_have_a_space() throws IOException {
        String config =
                "[profile \"My Prod\"]\nregion = eu-west-3\nrole_arn = r\nsource_profile = My Keys\n[profile 'My Keys']\nrole_arn = k";
        System.setProperty(
                "aws.configFile", Files.writeString(folder.resolve("config"), config).toString());

        assertEquals(
                "eu-west-3",
                Connection.open(
                                Optional.empty(),
                                Optional.of("My Prod"),
                                Optional.empty(),
                                Map.of())
                        .region());
        assertEquals(List.of("r", "k"), AwsSettings.roles(Optional.of("My Prod"), Map.of()));
        AwsFailure unknown =
                assertThrows(AwsFailure.class, () -> AwsSettings.checked(Map.of(), "other"));
        assertEquals(Set.of("My Prod", "My Keys"), Set.copyOf(unknown.profiles()));
    }

    private void mustFail(byte[] config, String why) throws IOException {
        try {
            assertEquals("a failure", region(config));
        } catch (AwsFailure failure) {
            assertTrue(failure.getMessage().contains(why), failure.getMessage());
        }
    }
}
