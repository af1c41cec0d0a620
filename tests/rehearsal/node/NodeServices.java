package node;

import java.io.IOException;
import java.nio.file.Path;

/** What runs the static pods of a node: the init process, the container runtime and the kubelet. */
public interface NodeServices extends AutoCloseable {

    /**
     * Prepares the folder of all nodes. Each node gets the contents of {@code tools} as {@code
     * /usr/local/bin} and runs {@code init} from there. Before that, it runs the script {@code
     * prepare}, if there is one, in its future root directory.
     */
    void install(Path folder) throws IOException;

    @Override
    void close();
}
