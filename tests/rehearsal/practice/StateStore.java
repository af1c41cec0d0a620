package practice;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;

import practice.World.StoredObject;

/**
 * What kops and etcd-manager keep in S3 for a cluster: the spec of the cluster (kops pkg/apis/kops/registry/registry.go at
 * 1.36), and for each etcd cluster the control files and the backups (etcd-manager pkg/commands/vfs.go and pkg/backup/vfs.go at
 * v3.0.20260707).
 */
public final class StateStore {

    /** What KOPS_STATE_STORE names in a practice cloud. */
    public static final String URL = "s3://my-kops-state";
    public static final String ETCD_VERSION = "3.5.31";
    public static final String KOPS_VERSION = "1.32.0";
    private static final String BUCKET = "my-kops-state";
    /** What etcd 3.5.35 saves of a cluster without a key, packed, and in Base64. */
    public static final String BACKUP = """
            H4sIAAAAAAACA+3aPW/TQBgHcF+SvqEIGLtR3Qhp6re8mREWJCRQUJFQgciNr6qFX4rtRK2iDOULwIDEwMLAB2BB6hdgRogNMSAE
            Y8TSgQEEZ3yN4kCbopIqov9fdLWf+M53jtNIj+8kKZET2967fC8T75xN4oyU9kOYFvGs2L5+df/Nx0/nn0sAAAAAAAAAMHHIEfP/
            GbH94DqLKxe33uITBQAAAAAAAJg8mf72VP95wDNepnhZEPFL8Xzgsoh7vMwNHJ8m6fgcSZ4LXBLxLf4nO3DcIenzb4v6OyKW+aDO
            DBy/lkn6f8GL6ZiBO+pizFa0vn8d0t+Pn3HkpWQRQ9ymztp2aPueOEx+vec7LDxMh8shC0ZWbDqtMGLBYQd3WtwJ0ewm74EPTyuW
            ivI9tjWqM4eZIRtVyWXu6oEDT48oLpu8qExRSzVLV0prqinrcofaFjU0TalVFb2sq5WyUtYqtZJaoBuMBcv1qyE1Vuh6FG0YS0uK
            WinK/KUYqlaVZXqnQD3TZdSgLGpaiyYt0KZjMy86oF2lxtt1xfAbAXP9NrNGX21k7l8n29+XxVdcE/Ftcel7y10s8S8Rx03fW7sR
            mRHr0LbP71I84D98EPwa+dfEb/C70uZXumY6IevytqHNb60XNWzPYpvi9Dl+Gndo6AAAAAAAAEeTHWP+vxeXh/L/K0P5/92h+i2S
            zv8fk6T/hROQ/yeOLblPVfs3STQAAAAAAABMotwE5f+PRPx5KP/PnaD5/2PO/3+f3L8ujX1y/z+dtCcDk/YEvywAAAAAADBppsaY
            /2P9/9/n/1j/j/X/WP8PAAAAAADjsJtf7cw/re7OE/2CEXzt1r0n+s7M9uzc++9fHj5Qvv0Eu0RLGyBgAAA=
            """;
    private static final String MARKER = "control/etcd-cluster-created";

    private StateStore() {
    }

    /** Where etcd-manager keeps the backups of an etcd cluster, unless the spec of the cluster names another place. */
    public static String backups(String cluster, String etcd) {
        return URL + "/" + cluster + "/backups/etcd/" + etcd;
    }

    /** The store of a cluster whose etcd clusters were formed when the cluster was built, and had a backup then. */
    static List<StoredObject> of(String cluster, Collection<String> etcds, Collection<String> members, Instant built) {
        return of(cluster, etcds, members, member -> "control-plane-" + member, built);
    }

    /** @param groups gives the instance group of a member */
    public static List<StoredObject> of(String cluster, Collection<String> etcds, Collection<String> members,
            UnaryOperator<String> groups, Instant built) {
        List<StoredObject> all = new ArrayList<>();
        StringBuilder spec = new StringBuilder("apiVersion: kops.k8s.io/v1alpha2\nkind: Cluster\nmetadata:\n  name: ")
                .append(cluster).append("\nspec:\n  configBase: ").append(URL).append('/').append(cluster)
                .append("\n  etcdClusters:\n");
        for (String etcd : etcds) {
            spec.append("  - backups:\n      backupStore: ").append(backups(cluster, etcd)).append("\n    etcdMembers:\n");
            members.forEach(member -> spec.append("    - encryptedVolume: true\n      instanceGroup: ")
                    .append(groups.apply(member)).append("\n      name: ").append(member).append('\n'));
            spec.append("    name: ").append(etcd).append("\n    version: ").append(ETCD_VERSION).append('\n');
            String base = cluster + "/backups/etcd/" + etcd + "/";
            all.add(object(base + "control/etcd-cluster-spec", "{\n  \"memberCount\": " + members.size()
                    + ",\n  \"etcdVersion\": \"" + ETCD_VERSION + "\"\n}", built));
            all.add(object(base + MARKER, "{\"timestamp\":" + built.getEpochSecond() + "000000000}", built));
            all.addAll(backup(cluster, etcd, members.size(), built));
        }
        all.add(object(cluster + "/kops-version.txt", KOPS_VERSION, built));
        all.add(object(cluster + "/cluster-completed.spec", spec.append("  kubernetesVersion: 1.32.0\n").toString(), built));
        return all;
    }

    /** The two files of a periodic backup. */
    public static List<StoredObject> backup(String cluster, String etcd, int members, Instant at) {
        String folder = cluster + "/backups/etcd/" + etcd + "/" + at + "-000001/";
        String meta = "{\n  \"etcdVersion\": \"" + ETCD_VERSION + "\",\n  \"timestamp\": \""
                + at.getEpochSecond() + "\",\n  \"clusterSpec\": {\n    \"memberCount\": " + members
                + ",\n    \"etcdVersion\": \"" + ETCD_VERSION + "\"\n  }\n}";
        return List.of(object(folder + "_etcd_backup.meta", meta, at), object(folder + "etcd.backup.gz", BACKUP, at));
    }

    /**
     * The world before its etcd clusters were formed: no marker and no backup. A real etcd-manager forms them then, with this
     * version of etcd.
     */
    public static World unformed(World world, String etcdVersion) {
        World unformed = withoutBackups(world, etcdVersion);
        for (StoredObject object : world.objects()) {
            if (object.key().endsWith(MARKER)) {
                unformed = unformed.withoutObjects(object.url());
            }
        }
        return unformed;
    }

    /** The world with this version of etcd, before etcd-manager has taken a backup. */
    public static World withoutBackups(World world, String etcdVersion) {
        World changed = world;
        for (StoredObject object : world.objects()) {
            changed = changed.withoutObjects(object.url());
            if (!object.key().matches(".*/backups/etcd/[^/]+/[0-9].*")) {
                changed = changed.plus(object(object.key(), object.text().replace(ETCD_VERSION, etcdVersion), object.at()));
            }
        }
        return changed;
    }

    private static StoredObject object(String key, String text, Instant at) {
        return new StoredObject(BUCKET, key, text, at);
    }
}
