package support;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

import software.amazon.awssdk.utils.internal.SystemSettingUtilsTestBackdoor;

import java.util.Map;

/**
 * Keeps tests away from the developer's AWS settings and from the instance metadata service.
 *
 * <p>JUnit loads this class as a service, so it applies in Maven, in an IDE and in any other
 * launcher.
 */
public final class Hermetic implements LauncherSessionListener {
    private static final String NO_FILE = "/nonexistent";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        isolateThisJvm();
    }

    /** A JVM cannot change its own environment, so the SDK's test hook hides the variables. */
    public static void isolateThisJvm() {
        for (String name : System.getenv().keySet()) {
            if (name.startsWith("AWS_")) {
                SystemSettingUtilsTestBackdoor.addEnvironmentVariableOverride(name, null);
            }
        }
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.region", "eu-central-1");
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", NO_FILE);
        System.setProperty("aws.sharedCredentialsFile", NO_FILE);
    }

    /** Replaces the AWS and kops settings in the environment of a child process. */
    public static void isolate(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("KOPS_"));
        environment.put("AWS_ACCESS_KEY_ID", "test");
        environment.put("AWS_SECRET_ACCESS_KEY", "test");
        environment.put("AWS_REGION", "eu-central-1");
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("AWS_CONFIG_FILE", NO_FILE);
        environment.put("AWS_SHARED_CREDENTIALS_FILE", NO_FILE);
    }
}
