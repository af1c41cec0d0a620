package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileLocation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

class HermeticTest {
    @Test
    void the_sdk_finds_test_credentials_and_none_of_the_developers_settings() {
        assertEquals(
                "true", System.getProperty(SdkSystemSetting.AWS_EC2_METADATA_DISABLED.property()));
        assertEquals(Optional.empty(), ProfileFileLocation.configurationFileLocation());
        assertEquals(Optional.empty(), ProfileFileLocation.credentialsFileLocation());
        try (DefaultCredentialsProvider chain = DefaultCredentialsProvider.builder().build()) {
            assertEquals("test", chain.resolveCredentials().accessKeyId());
        }
    }

    @Test
    void a_child_process_inherits_no_aws_or_kops_settings() {
        Map<String, String> environment = new HashMap<>();
        environment.put("AWS_PROFILE", "production");
        environment.put("AWS_CONFIG_FILE", "/home/me/production");
        environment.put("KOPS_STATE_STORE", "s3://production");
        environment.put("PATH", "/bin");

        Hermetic.isolate(environment);

        assertFalse(environment.toString().contains("production"), environment.toString());
        assertEquals("true", environment.get("AWS_EC2_METADATA_DISABLED"));
        assertEquals("/bin", environment.get("PATH"));
    }
}
