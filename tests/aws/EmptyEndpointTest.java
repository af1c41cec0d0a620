package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import software.amazon.awssdk.services.ec2.Ec2Client;

import support.Processes;
import support.SharedClasses;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The SDK reads the variables of the process by itself, so this needs a process of its own. */
@Tag("slow")
class EmptyEndpointTest {
    /** Prints the endpoint of a client, and sends nothing. */
    public static final class ShowEndpoint {
        private ShowEndpoint() {}

        public static void main(String[] args) {
            Connection connection =
                    Connection.open(
                            Optional.empty(), Optional.empty(), Optional.empty(), System.getenv());
            try (Ec2Client ec2 = connection.forReading()) {
                System.out.print(ec2.serviceClientConfiguration().endpointOverride());
            }
        }
    }

    @Test
    void the_SDK_does_not_take_an_empty_variable_for_an_endpoint() throws Exception {
        List<String> words = new ArrayList<>(SharedClasses.java());
        words.add(ShowEndpoint.class.getName());
        Map<String, String> env =
                Map.of("AWS_ENDPOINT_URL_EC2", "", "AWS_ENDPOINT_URL_STS", "http://127.0.0.1:1");

        Processes.Ended ended = Processes.run(Path.of("/"), env, words.toArray(String[]::new));

        assertEquals("Optional.empty", ended.out(), ended.err());
    }
}
