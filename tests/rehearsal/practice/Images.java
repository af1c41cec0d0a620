package practice;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Machine images, as far as they keep snapshots from being deleted. */
final class Images {
    private final Account account;

    /** The snapshot of each image, by the image's id. */
    private final Map<String, String> snapshots = new TreeMap<>();

    Images(Account account) {
        this.account = account;
    }

    void register(Call call, Xml out) {
        call.required("Name");
        List<Call> devices = call.structures("BlockDeviceMapping");
        if (devices.size() != 1) {
            throw Ec2Error.of(
                    "InvalidParameterValue", "The simulator supports only one device per image");
        }
        Call ebs = devices.get(0).structure("Ebs");
        String id = String.format("ami-0%016x", snapshots.size() + 1);
        snapshots.put(id, account.snapshots.get(ebs.required("SnapshotId")).first().id());
        out.element("imageId", id);
    }

    void describe(Call call, Xml out) {
        Filters<Map.Entry<String, String>> filters =
                new Filters<Map.Entry<String, String>>()
                        .on("block-device-mapping.snapshot-id", Map.Entry::getValue);
        List<String> ids = call.list("ImageId");
        Stream<Map.Entry<String, String>> found =
                snapshots.entrySet().stream()
                        .filter(image -> ids.isEmpty() || ids.contains(image.getKey()));
        new Listing<>(
                        "imagesSet",
                        Map.Entry::getKey,
                        filters,
                        Images::write,
                        account.settings.pageCap())
                .write(call, found, !ids.isEmpty(), out);
    }

    private static void write(Map.Entry<String, String> image, Xml item) {
        item.element("imageId", image.getKey()).element("imageState", "available");
        item.items(
                "blockDeviceMapping",
                List.of(image.getValue()),
                (snapshot, device) ->
                        device.inside("ebs", () -> device.element("snapshotId", snapshot)));
    }

    /** API reference, "Error codes": the image must be deregistered first. */
    void refuseDeleting(String snapshot) {
        for (Map.Entry<String, String> image : snapshots.entrySet()) {
            if (image.getValue().equals(snapshot)) {
                throw Ec2Error.of(
                        "InvalidSnapshot.InUse",
                        "The snapshot %s is currently in use by %s",
                        snapshot,
                        image.getKey());
            }
        }
    }
}
