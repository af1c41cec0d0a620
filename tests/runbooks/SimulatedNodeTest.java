package runbooks;

import node.SimulatedServices;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

/** The node commands on a node of the practice cloud. */
@Tag("slow")
class SimulatedNodeTest extends NodeCommandsContract {
    @BeforeAll
    static void boot() throws IOException {
        node = new TestedNode(new SimulatedServices(), folder);
    }

    /** Docker ships a ctr, which answers and lists no pod. */
    @ParameterizedTest
    @ValueSource(strings = {"crictl", "docker"})
    void an_older_node_is_stopped_and_started_with_its_own_client(String client) throws Exception {
        String inTools = "cd /usr/local/bin && ";
        node.output(inTools + "mv ctr older && ln -s /bin/true ctr && cp older/" + client + " .");
        try {
            assertStopsAndStarts();
        } finally {
            node.output(inTools + "rm ctr " + client + " && mv older/ctr .");
        }
    }
}
