package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import node.Ports;

import support.Await;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real kube-apiserver and kube-controller-manager on an etcd, without nodes. */
public final class LiveApiServer implements AutoCloseable {
    private static final String START =
            """
            openssl genrsa -out key 2048 && echo 'live,admin,admin' >tokens &&
            kubectl config set-cluster live --server https://127.0.0.1:$PORT --insecure-skip-tls-verify &&
            kubectl config set-credentials admin --token live &&
            kubectl config set-context live --cluster live --user admin && kubectl config use-context live &&
            exec kube-apiserver --etcd-servers "$URL" --cert-dir tls --secure-port $PORT --bind-address 127.0.0.1 \\
              --advertise-address 127.0.0.1 --endpoint-reconciler-type none --token-auth-file tokens \\
              --service-account-issuer live --service-account-key-file key --service-account-signing-key-file key \\
              --egress-selector-config-file egress.yaml \\
              --service-cluster-ip-range 100.64.0.0/13 --encryption-provider-config "$ENCRYPTION"
            """;
    private static final String CONTROLLERS =
            "exec kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false"
                    + " --service-account-private-key-file key --root-ca-file tls/apiserver.crt --pvclaimbinder-sync-period 1s";

    /** The proxy does not exist, so a connection to a webhook cannot be from this server. */
    private static final String EGRESS =
            """
            apiVersion: apiserver.k8s.io/v1beta1
            kind: EgressSelectorConfiguration
            egressSelections:
            - {name: cluster, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: none}}}}
            - {name: controlplane, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: none}}}}
            """;

    private static final String ENCRYPTION =
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
              - resources: [secrets]
                providers: [%s{identity: {}}]
            """;
    private static final String KEY =
            "{aescbc: {keys: [{name: one, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}}, ";

    final Path encryption;
    final Map<String, String> env;
    private final Path folder;
    private final List<Processes.Started> programs = new ArrayList<>();

    /**
     * @param path has kube-apiserver and kubectl
     */
    LiveApiServer(Path folder, String path, String etcdUrl, boolean encrypts) throws Exception {
        this(folder, path, etcdUrl, encrypts ? KEY : "");
        programs.add(0, Processes.start(folder, env, "sh", "-c", CONTROLLERS));
    }

    /** Its Secrets are not encrypted. */
    public static LiveApiServer withoutControllers(Path folder, String etcdUrl) throws Exception {
        return new LiveApiServer(folder, System.getenv("PATH"), etcdUrl, "");
    }

    private LiveApiServer(Path folder, String path, String etcdUrl, String key) throws Exception {
        this.folder = Files.createDirectory(folder);
        encryption =
                Files.writeString(folder.resolve("encryption.yaml"), ENCRYPTION.formatted(key));
        env =
                Map.of(
                        "PATH",
                        path,
                        "KUBECONFIG",
                        folder + "/kubeconfig",
                        "KUBECACHEDIR",
                        folder + "/cache");
        String values =
                "PORT=%d URL=%s ENCRYPTION=encryption.yaml%n".formatted(Ports.reserve(), etcdUrl);
        Files.writeString(folder.resolve("egress.yaml"), EGRESS);
        programs.add(Processes.start(folder, env, "sh", "-c", values + START));
        Await.until(
                "the live API server",
                () ->
                        Processes.run(
                                                folder,
                                                env,
                                                "sh",
                                                "-c",
                                                "sleep 1; kubectl config current-context && kubectl get --raw /readyz")
                                        .code()
                                == 0);
    }

    /** The output of a script that must succeed. */
    public String shell(String script) throws IOException, InterruptedException {
        Processes.Ended ended = Processes.run(folder, env, "sh", "-ec", script);
        assertEquals(0, ended.code(), script + ended.err());
        return ended.out().strip();
    }

    @Override
    public void close() throws IOException {
        for (Processes.Started program : programs) {
            program.process().destroyForcibly().onExit().join();
            Files.delete(program.out());
            Files.delete(program.err());
        }
    }
}
