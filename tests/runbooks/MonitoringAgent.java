package runbooks;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** A pod that mounts the node's / without propagation, and so has a copy of each earlier mount. */
final class MonitoringAgent {
    static final String PROCESS = "pgrep -f ^sleep.7001";

    private static final String MANIFEST =
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: agent, namespace: kube-system}
            spec:
              hostNetwork: true
              containers:
              - name: agent
                image: localhost/practice:1
                imagePullPolicy: Never
                command: [/usr/bin/sh, -c, "cd %s; exec sleep 7001"]
                volumeMounts:
                - {mountPath: /usr, name: usr, readOnly: true}
                - {mountPath: /host, name: host, readOnly: true}
              volumes:
              - {hostPath: {path: /usr}, name: usr}
              - {hostPath: {path: /}, name: host}
            """;

    static final String REMOVE = "rm $MANIFESTS/agent.yaml && without_kubelet end_pods agent";

    private MonitoringAgent() {}

    /** The command that starts it on a node, with this working directory. */
    static String startIn(String folder) {
        byte[] manifest = MANIFEST.formatted(folder).getBytes(StandardCharsets.UTF_8);
        return "echo %s | base64 -d >$MANIFESTS/agent.yaml && within 120 %s"
                .formatted(Base64.getEncoder().encodeToString(manifest), PROCESS);
    }
}
