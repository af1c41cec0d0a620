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
                    aws_access_key_id=x;aws_secret_access_key= | Secret access key cannot be blank
                    aws_access_key_id=;aws_secret_access_key=hush | Access key ID cannot be blank
                    aws_access_key_id=x | property 'aws_secret_access_key' was not configured
                    aws_secret_access_key=hush | no credentials for profile 'prod'
                    aws_session_token=hush | property 'aws_access_key_id' was not configured
                    credential_process= | the process printed nothing
                    login_session= | login
                    sso_session= | property 'sso_account_id' was not configured
                    sso_start_url=x;sso_region=x;sso_account_id=1 | property 'sso_role_name' was not configured
                    sso_session=s;sso_account_id=1;sso_role_name=r;[sso-session s];sso_start_url=x | sso_region' must be set
                    role_arn=x | role_arn of 'prod' needs a source_profile
                    role_arn=x;aws_access_key_id=x;aws_secret_access_key=hush | role_arn of 'prod' needs a source_profile
                    role_arn=x;source_profile=b;sso_session=s | role_arn of 'prod' needs a source_profile
                    role_arn=x;credential_source= | credential_source
                    web_identity_token_file=x | no credentials for profile 'prod'
                    role_arn=x;source_profile=b | source profile has no credentials
                    role_arn=x;source_profile=b;[profile b];aws_access_key_id= | was not configured for 'b'
                    """)
    void the_error_names_the_profile_and_the_setting(String settings, String error)
            throws IOException {
        Harness.Ran ran = verify(settings, Map.of(), "--profile", "prod").mustEnd("unknown", 22);
        assertTrue(ran.err().contains("getting credentials for profile prod: "), ran.err());
        assertTrue(ran.err().contains(error), ran.err());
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
