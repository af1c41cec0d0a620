package node;

import disk.Tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The units and settings of a node with {@link RealServices}. Services restart and stop as kops
 * configures them (v1.34.3, nodeup/pkg/model/containerd.go and kubelet.go). OOM scores and limits
 * stay within what a process may set without CAP_SYS_RESOURCE.
 */
final class RealConfiguration {

    private static final String TARGET =
            """
            [Unit]
            DefaultDependencies=no
            Wants=containerd.service kops-configuration.service kubelet.service
            """;

    private static final String SERVICE =
            """
            [Unit]
            DefaultDependencies=no
            StartLimitIntervalSec=0
            After=%s
            [Service]
            StandardOutput=append:/var/log/%%N.log
            %s
            """;

    private static final String CONTAINERD_SERVICE =
            """
            Type=notify
            ExecStart=/usr/local/bin/containerd
            Delegate=yes
            KillMode=process
            Restart=always
            """;

    /** Like nodeup, this is a oneshot service that loads images before the kubelet starts. */
    private static final String NODEUP_SERVICE =
            """
            Type=oneshot
            ExecStart=/usr/local/bin/ctr -n k8s.io images import /run/images/image.tar
            ExecStart=/bin/sh -c '[ ! -e /run/nodeup ] || . /run/nodeup'
            """;

    private static final String KUBELET_SERVICE =
            """
            EnvironmentFile=/etc/kubernetes/kubelet.env
            ExecStart=/usr/local/bin/kubelet --config=/etc/kubernetes/kubelet.yaml \\
                --kubeconfig=/root/.kube/config --node-ip=${NODE_IP} --v=2
            KillMode=process
            Restart=always
            RestartSec=2s
            """;

    private static final String CONTAINERD =
            """
            version = 2
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "%s"
            restrict_oom_score_adj = true
            disable_apparmor = true
            """
                    .formatted(NodeFiles.IMAGE);

    private static final String KUBELET =
            """
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            staticPodPath: /etc/kubernetes/manifests
            containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
            cgroupDriver: cgroupfs
            protectKernelDefaults: true
            oomScoreAdj: 0
            maxOpenFiles: 4096
            failSwapOn: false
            makeIPTablesUtilChains: false
            address: 127.0.0.1
            imageGCHighThresholdPercent: 100
            evictionHard: {memory.available: 1Mi}
            authentication: {webhook: {enabled: false}}
            authorization: {mode: AlwaysAllow}
            """;

    private static final String KUBECONFIG =
            """
            apiVersion: v1
            kind: Config
            current-context: node
            contexts: [{name: node, context: {cluster: node, user: admin}}]
            users: [{name: admin, user: {token: practice}}]
            clusters:
            - name: node
              cluster:
                server: https://127.0.0.1:443
                certificate-authority: /srv/kubernetes/kube-apiserver/server.crt
            """;

    private RealConfiguration() {}

    static void write(Path root) throws IOException {
        String units = "etc/systemd/system/";
        Map<String, String> files =
                Map.of(
                        units + "node.target",
                        TARGET,
                        units + "containerd.service",
                        SERVICE.formatted("", CONTAINERD_SERVICE),
                        units + "kops-configuration.service",
                        SERVICE.formatted("containerd.service", NODEUP_SERVICE),
                        units + "kubelet.service",
                        SERVICE.formatted("kops-configuration.service", KUBELET_SERVICE),
                        "etc/containerd/config.toml",
                        CONTAINERD,
                        "etc/kubernetes/kubelet.yaml",
                        KUBELET,
                        "root/.kube/config",
                        KUBECONFIG,
                        "var/lib/kubectl/kubeconfig",
                        KUBECONFIG,
                        "srv/kubernetes/kube-apiserver/tokens.csv",
                        "practice,admin,1,system:masters\n");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = root.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        Path pki = root.resolve("srv/kubernetes/kube-apiserver");
        Tool.OPENSSL.run(
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=kube-apiserver",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                pki.resolve("server.key"),
                "-out",
                pki.resolve("server.crt"));
    }
}
