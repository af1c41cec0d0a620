package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

import disk.Tool;

/** The certificate authorities that kops makes for etcd, and the client certificate that nodeup signs for kube-apiserver. */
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

    private KeyPairs() {
    }

    /** One authority for the clients of all etcd clusters, since kube-apiserver has one client certificate. */
    static void make(Path folder, Collection<String> etcds) throws IOException {
        Files.createDirectories(folder);
        Path config = Files.writeString(folder.resolve("openssl.cnf"), CONFIG);
        Tool.OPENSSL.run("genrsa", "-out", folder.resolve(AUTHORITY_KEY), "2048");
        for (String etcd : etcds) {
            authority(folder, config, "etcd-manager-ca-" + etcd);
            authority(folder, config, "etcd-peers-ca-" + etcd);
        }
        authority(folder, config, "etcd-clients-ca");
        Tool.OPENSSL.run("genrsa", "-out", folder.resolve(MANAGER_KEY), "2048");
        Path request = folder.resolve("etcd-client.csr");
        Path key = Files.copy(folder.resolve(MANAGER_KEY), folder.resolve("etcd-client.key"));
        Tool.OPENSSL.run("req", "-new", "-config", config, "-key", key, "-subj", "/CN=etcd-client", "-out", request);
        Tool.OPENSSL.run("x509", "-req", "-in", request, "-CA", folder.resolve("etcd-clients-ca.crt"), "-CAkey",
                folder.resolve("etcd-clients-ca.key"), "-set_serial", "2", "-days", "455", "-extfile", config,
                "-extensions", "client", "-out", folder.resolve("etcd-client.crt"));
    }

    private static void authority(Path folder, Path config, String name) throws IOException {
        Path key = Files.copy(folder.resolve(AUTHORITY_KEY), folder.resolve(name + ".key"));
        Tool.OPENSSL.run("req", "-x509", "-config", config, "-key", key, "-days", "3650",
                "-subj", "/CN=" + name, "-out", folder.resolve(name + ".crt"));
    }
}
