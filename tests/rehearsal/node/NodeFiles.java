package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import practice.StateStore;
import practice.World;

/** The files that nodeup writes on a control-plane node, as far as etcd needs them (kops v1.36.2 nodeup/pkg/model). */
record NodeFiles(World.Instance instance, String cluster, String region, Path pki, Map<String, String> etcdSettings) {

    /** The image of every pod. Only a real kubelet reads it; the programs come by hostPath. */
    static final String IMAGE = "localhost/practice:1";

    private static final String CLOUD = "http://" + Gateway.CLOUD_ADDRESS + ":" + Gateway.CLOUD_PORT;

    void write(Path root, EtcdSpecs specs) throws IOException {
        // As in a cluster without DNS records (etc_hosts.go). etcd-manager reaches Cilium's etcd by this name.
        String api = specs.isNode(instance) ? "127.0.0.1\tapi.internal." + cluster + "\n" : "";
        file(root, "etc/hosts", "127.0.0.1\tlocalhost\n" + api);
        file(root, "etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n");
        file(root, "etc/resolv.conf", "");
        file(root, "var/lib/cloud/data/instance-id", instance.id() + "\n");
        Files.createDirectories(root.resolve("etc/kubernetes/pki/etcd-manager"));
        if (!specs.isNode(instance)) {
            return; // A worker has no static pods.
        }
        String group = instance.tags().getOrDefault("Name", instance.id()).split("\\.")[0];
        for (String etcd : specs.of(cluster).keySet()) {
            Path folder = Files.createDirectories(root.resolve("etc/kubernetes/pki/etcd-manager-" + etcd));
            file(root, "etc/kubernetes/manifests/etcd-" + etcd + "-" + group + ".manifest", manager(etcd));
            for (String name : List.of("etcd-manager-ca", "etcd-peers-ca", "etcd-clients-ca")) {
                Path from = pki.resolve(name.equals("etcd-clients-ca") ? KeyPairs.Client.of(etcd).authority : name + "-" + etcd);
                keyPair(from, folder.resolve(name));
            }
            for (String member : specs.names(cluster, etcd)) {
                for (String side : List.of("server", "client")) {
                    Files.copy(pki.resolve(KeyPairs.MANAGER_KEY), folder.resolve("etcd-manager-" + side + "-" + member + ".key"));
                }
            }
        }
        file(root, "etc/kubernetes/manifests/kube-apiserver.manifest", apiServer());
        for (KeyPairs.Client client : specs.of(cluster).keySet().stream().map(KeyPairs.Client::of).distinct().toList()) {
            Path folder = Files.createDirectories(root.resolve(client.folderOnNode));
            Files.copy(pki.resolve(client.authority + ".crt"), folder.resolve("etcd-ca.crt"));
            keyPair(pki.resolve(client.keyPair), folder.resolve(client.keyPair));
        }
    }

    private static void file(Path root, String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void keyPair(Path from, Path to) throws IOException {
        Files.copy(Path.of(from + ".crt"), Path.of(to + ".crt"));
        Path key = Files.copy(Path.of(from + ".key"), Path.of(to + ".key"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    }

    /**
     * The flags are those of kops (pkg/model/components/etcdmanager/model.go), and one more: peers look for each other every
     * 10 s. With the default of a minute, a practice cluster would take minutes to form.
     */
    private String manager(String etcd) {
        EtcdPorts ports = EtcdPorts.of(etcd);
        Map<String, String> filters = KopsGeneration.of(instance.tags(), cluster).filters(cluster, etcd, instance.zone());
        Stream<String> tags = filters.entrySet().stream().filter(f -> f.getKey().startsWith("tag"))
                .map(f -> f.getKey().equals("tag-key") ? f.getValue()
                        : f.getKey().substring("tag:".length()) + "=" + f.getValue())
                .sorted().map(tag -> "--volume-tag=" + tag);
        String name = EtcdSpecs.clusterName(etcd);
        String clientHost = etcd.equals("cilium") ? "api.internal." + cluster : "__name__";
        Stream<String> flags = Stream.of("--log-file=/var/log/etcd.log", "--also-stdout", "/ko-app/etcd-manager",
                "--backup-store=" + StateStore.backups(cluster, etcd), "--client-urls=https://" + clientHost + ":" + ports.client(),
                "--cluster-name=" + name, "--containerized=true", "--discovery-poll-interval=10s",
                "--dns-suffix=.internal." + cluster, "--grpc-port=" + ports.grpc(), "--peer-urls=https://__name__:" + ports.peer(),
                "--quarantine-client-urls=https://__name__:" + ports.quarantined(), "--v=6",
                "--volume-name-tag=k8s.io/etcd/" + etcd, "--volume-provider=aws");
        StringBuilder env = new StringBuilder("    env:\n");
        etcdSettings.forEach((key, value) -> env.append("    - name: %s\n      value: \"%s\"\n".formatted(key, value)));
        return pod("etcd-manager-" + etcd, Stream.concat(flags, tags)) + env + """
                    - name: AWS_REGION
                      value: %s
                    - name: AWS_ENDPOINT_URL_EC2
                      value: %s
                    - name: S3_ENDPOINT
                      value: %s
                    - name: S3_REGION
                      value: %s
                    - name: S3_ACCESS_KEY_ID
                      value: %s
                    - name: S3_SECRET_ACCESS_KEY
                      value: practice
                    - name: ETCD_MANAGER_DAILY_BACKUPS_RETENTION
                      value: 90d
                    name: etcd-manager
                    securityContext:
                      privileged: true
                    volumeMounts:
                    - {mountPath: /usr, name: usr, readOnly: true}
                    - {mountPath: /ko-app, name: programs}
                    - {mountPath: /opt, name: opt}
                    - {mountPath: /run, name: run}
                    - mountPath: /rootfs
                      name: rootfs
                    - mountPath: /etc/kubernetes/pki/etcd-manager
                      name: pki
                    - mountPath: /var/log/etcd.log
                      name: varlogetcd
                  hostNetwork: true
                  hostPID: true
                  volumes:
                  - {hostPath: {path: /usr}, name: usr}
                  - {hostPath: {path: /run/images}, name: programs}
                  - {hostPath: {path: /run/images/opt}, name: opt}
                  - {hostPath: {path: /run}, name: run}
                  - hostPath:
                      path: /
                    name: rootfs
                  - hostPath:
                      path: /etc/kubernetes/pki/etcd-manager-%s
                    name: pki
                  - hostPath:
                      path: /var/log/%s.log
                      type: FileOrCreate
                    name: varlogetcd
                """.formatted(region, CLOUD, CLOUD, region, instance.id(), etcd, name);
    }

    private String apiServer() {
        return pod("kube-apiserver", Stream.of("/ko-app/kube-apiserver", "--allow-privileged=true",
                "--etcd-cafile=/srv/kubernetes/kube-apiserver/etcd-ca.crt",
                "--etcd-certfile=/srv/kubernetes/kube-apiserver/etcd-client.crt",
                "--etcd-keyfile=/srv/kubernetes/kube-apiserver/etcd-client.key",
                "--etcd-servers-overrides=/events#https://127.0.0.1:4002", "--etcd-servers=https://127.0.0.1:4001",
                "--secure-port=443", "--service-account-issuer=https://api.internal." + cluster,
                "--service-account-key-file=/srv/kubernetes/kube-apiserver/server.crt",
                "--service-account-signing-key-file=/srv/kubernetes/kube-apiserver/server.key",
                "--service-cluster-ip-range=100.64.0.0/16", "--tls-cert-file=/srv/kubernetes/kube-apiserver/server.crt",
                "--tls-private-key-file=/srv/kubernetes/kube-apiserver/server.key",
                "--token-auth-file=/srv/kubernetes/kube-apiserver/tokens.csv")) + """
                    name: kube-apiserver
                    volumeMounts:
                    - {mountPath: /usr, name: usr, readOnly: true}
                    - {mountPath: /ko-app, name: programs}
                    - {mountPath: /srv/kubernetes/kube-apiserver, name: srvkapi, readOnly: true}
                  hostNetwork: true
                  volumes:
                  - {hostPath: {path: /usr}, name: usr}
                  - {hostPath: {path: /run/images}, name: programs}
                  - {hostPath: {path: /srv/kubernetes/kube-apiserver}, name: srvkapi}
                """;
    }

    private static String pod(String name, Stream<String> args) {
        return "apiVersion: v1\nkind: Pod\nmetadata:\n  name: " + name + "\n  namespace: kube-system\nspec:\n  containers:\n"
                + "  - args:\n" + args.map(arg -> "    - " + arg + "\n").collect(Collectors.joining())
                + "    command:\n    - /go-runner\n    image: " + IMAGE + "\n    imagePullPolicy: Never\n";
    }
}
