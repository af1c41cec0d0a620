package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

import disk.Tool;

/** The certificate authorities that kops makes for etcd, and the client certificates that nodeup signs. */
final class KeyPairs {

    /** A key for etcd-manager itself. It would make keys of 4096 bits at its first start, which takes a busy machine minutes. */
    static final String MANAGER_KEY = "etcd-manager.key";

    /** A key takes over half a second, so the authorities share one. Their names tell them apart. */
    private static final String AUTHORITY_KEY = "authority.key";

    private static final String CONFIG = """
            [req]
            distinguished_name = name
            x509_extensions = authority
            [name]
            [authority]
            basicConstraints = critical, CA:TRUE
            keyUsage = critical, digitalSignature, keyEncipherment, keyCertSign
            subjectKeyIdentifier = hash
            [client]
            basicConstraints = critical, CA:FALSE
            keyUsage = critical, digitalSignature, keyEncipherment
            extendedKeyUsage = clientAuth
            """;

    /** Cilium has an authority of its own. The other etcd clusters share one, since kube-apiserver has one client certificate. */
    enum Client {
        API_SERVER("etcd-clients-ca", "etcd-client", "srv/kubernetes/kube-apiserver"),
        CILIUM("etcd-clients-ca-cilium", "etcd-client-cilium", "etc/kubernetes/pki/cilium");

        final String authority;
        final String keyPair;
        final String folderOnNode;

        Client(String authority, String keyPair, String folderOnNode) {
            this.authority = authority;
            this.keyPair = keyPair;
            this.folderOnNode = folderOnNode;
        }

        static Client of(String etcd) {
            return etcd.equals("cilium") ? CILIUM : API_SERVER;
        }
    }

    private KeyPairs() {
    }

    static void make(Path folder, Collection<String> etcds) throws IOException {
        Files.createDirectories(folder);
        Path config = Files.writeString(folder.resolve("openssl.cnf"), CONFIG);
        Tool.OPENSSL.run("genrsa", "-out", folder.resolve(AUTHORITY_KEY), "2048");
        for (String etcd : etcds) {
            authority(folder, config, "etcd-manager-ca-" + etcd);
            authority(folder, config, "etcd-peers-ca-" + etcd);
        }
        Tool.OPENSSL.run("genrsa", "-out", folder.resolve(MANAGER_KEY), "2048");
        for (Client client : Client.values()) {
            authority(folder, config, client.authority);
            issue(folder, config, client);
        }
    }

    private static void issue(Path folder, Path config, Client client) throws IOException {
        Path request = folder.resolve(client.keyPair + ".csr");
        Path key = Files.copy(folder.resolve(MANAGER_KEY), folder.resolve(client.keyPair + ".key"));
        Tool.OPENSSL.run("req", "-new", "-config", config, "-key", key, "-subj", "/CN=" + client.keyPair, "-out", request);
        Tool.OPENSSL.run("x509", "-req", "-in", request, "-CA", folder.resolve(client.authority + ".crt"), "-CAkey",
                folder.resolve(client.authority + ".key"), "-set_serial", "2", "-days", "455", "-extfile", config,
                "-extensions", "client", "-out", folder.resolve(client.keyPair + ".crt"));
    }

    private static void authority(Path folder, Path config, String name) throws IOException {
        Path key = Files.copy(folder.resolve(AUTHORITY_KEY), folder.resolve(name + ".key"));
        Tool.OPENSSL.run("req", "-x509", "-config", config, "-key", key, "-days", "3650",
                "-subj", "/CN=" + name, "-out", folder.resolve(name + ".crt"));
    }
}
