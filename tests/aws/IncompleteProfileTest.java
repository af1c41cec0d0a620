package aws;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Worlds;

import support.Harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A profile whose credential settings are empty or missing. */
class IncompleteProfileTest {
    private static final String KEYS = "aws_access_key_id=x;aws_secret_access_key=hush";

    @TempDir private Path folder;

    private Harness.Ran verify(String settings, Map<String, String> env, String... args)
            throws IOException {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            String text =
                    "[profile prod];region=eu-central-1;endpoint_url="
                            + cloud.endpoint()
                            + ";"
                            + settings;
            Path config = Files.writeString(folder.resolve("config"), text.replace(';', '\n'));
            String before = System.setProperty("aws.configFile", config.toString());
            try {
                return Harness.in(cloud).with(env).verify(args);
            } finally {
                System.getProperties().compute("aws.configFile", (key, value) -> before);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    aws_access_key_id=x;aws_secret_access_key= | prod has an empty aws_secret_access_key
                    aws_access_key_id=;aws_secret_access_key=hush | prod has an empty aws_access_key_id
                    aws_access_key_id=x | prod has no aws_secret_access_key
                    aws_secret_access_key=hush | prod has no aws_access_key_id
                    aws_session_token=hush | prod has no aws_access_key_id
                    credential_process= | prod has an empty credential_process
                    login_session= | prod has an empty login_session
                    sso_session= | prod has an empty sso_session
                    sso_start_url=x;sso_region=x;sso_account_id=1 | prod has no sso_role_name
                    sso_session=s;[sso-session s];sso_start_url=x | prod has no sso_region
                    sso_account_id=1 | prod has no sso_start_url
                            role_arn=x | prod has no source_profile
                    role_arn=;source_profile=b | prod has an empty role_arn
                    role_arn=x;credential_source= | prod has an empty credential_source
                    role_arn=x;web_identity_token_file= | prod has an empty web_identity_token_file
                    web_identity_token_file=x | prod has no role_arn
                    role_arn=x;source_profile=b | prod has a source_profile that does not exist
                    role_arn=x;source_profile=b;[profile b];aws_access_key_id= | b has an empty aws_access
                    """)
    void the_error_names_the_profile_and_the_setting(String settings, String error)
            throws IOException {
        Harness.Ran ran = verify(settings, Map.of(), "--profile", "prod").mustEnd("unknown", 22);
        assertTrue(ran.err().contains("NO_CREDENTIALS: profile " + error), ran.err());
        assertFalse(ran.shown().contains("hush"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws_session_token=", "role_arn=", "[profile b];aws_access_key_id="})
    void an_empty_setting_that_is_not_needed_is_ignored(String more) throws IOException {
        verify(KEYS + ";" + more, Map.of(), "--profile", "prod").mustEnd("healthy", 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws_access_key_id=", "credential_process="})
    void exported_keys_still_come_before_AWS_PROFILE(String settings) throws IOException {
        verify(settings, Map.of("AWS_PROFILE", "prod")).mustEnd("healthy", 0);
    }
}
