package nodes;

import practice.World;
import practice.Worlds;

import java.util.Map;
import java.util.stream.Collectors;

/** The names of a kops cluster and of its state store's bucket. */
public record Names(String cluster, String bucket) {
    /** Those of the simulator's scenarios. */
    public static final Names SAMPLE = new Names(Worlds.CLUSTER, "my-kops-state");

    public String stateStore() {
        return "s3://" + bucket;
    }

    public String backupStore(String etcd) {
        return stateStore() + "/" + cluster + "/backups/etcd/" + etcd;
    }

    /** A scenario without snapshots, with these names. Its ids stay the same. */
    public World in(World sample) {
        return World.empty(sample.name(), sample.description(), sample.region())
                .plus(sample.instances().toArray(World.Instance[]::new))
                .plus(sample.volumes().toArray(World.Volume[]::new))
                .plus(sample.objects().stream().map(this::in).toArray(World.StoredObject[]::new))
                .withInstances(node -> node.tags(in(node.tags())))
                .withVolumes(volume -> volume.tags(in(volume.tags())));
    }

    public World.StoredObject in(World.StoredObject file) {
        return new World.StoredObject(bucket, in(file.key()), in(file.text()), file.at());
    }

    private Map<String, String> in(Map<String, String> tags) {
        return tags.entrySet().stream()
                .collect(Collectors.toMap(tag -> in(tag.getKey()), tag -> in(tag.getValue())));
    }

    private String in(String text) {
        return text.replace(SAMPLE.cluster, cluster).replace(SAMPLE.bucket, bucket);
    }
}
