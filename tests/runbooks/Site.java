package runbooks;

import practice.World;
import practice.Worlds;

import runbooks.RunbookPage.Block;
import runbooks.RunbookPage.Command;
import runbooks.RunbookPage.Part;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The region and the cluster in which a page is followed. */
record Site(String region, String cluster) {
    /** The one that the pages show. */
    static final Site SAMPLE = new Site(Worlds.REGION, Worlds.CLUSTER);

    static final Site OTHER = new Site("us-west-2", "shop.example.org");

    /** The scenario at this site. Its ids stay the same. */
    World world(String name) {
        World sample = Worlds.named(name);
        return new World(
                sample.name(),
                sample.description(),
                region,
                sample.instances().stream().map(this::moved).toList(),
                sample.volumes().stream().map(this::moved).toList(),
                sample.snapshots().stream()
                        .map(snapshot -> snapshot.tags(moved(snapshot.tags())))
                        .toList(),
                sample.objects().stream().map(this::moved).toList());
    }

    /**
     * The page as an operator of this site pastes it: only the blocks that set values are edited.
     */
    Part edited(Part part) {
        List<Block> blocks = part.blocks().stream().map(this::edited).toList();
        return new Part(
                part.page(),
                part.line(),
                part.world(),
                part.runs(),
                part.version(),
                part.incident(),
                blocks);
    }

    private Block edited(Block block) {
        List<Command> commands = block.commands();
        if (block.onlySetsValues()) {
            commands =
                    commands.stream()
                            .map(each -> new Command(each.line(), moved(each.text())))
                            .toList();
        }
        List<String> shown = block.shown().stream().map(this::moved).toList();
        return new Block(commands, block.end(), block.failures(), shown);
    }

    private World.Instance moved(World.Instance node) {
        return new World.Instance(
                node.id(),
                moved(node.zone()),
                node.state(),
                node.rootDevice(),
                moved(node.tags()),
                node.launchedAt());
    }

    private World.Volume moved(World.Volume volume) {
        World.Volume moved = volume.zone(moved(volume.zone())).tags(moved(volume.tags()));
        return volume.encrypted() ? moved.encryptedWith(Worlds.kmsKey(region)) : moved;
    }

    private World.StoredObject moved(World.StoredObject file) {
        return new World.StoredObject(
                file.bucket(), moved(file.key()), moved(file.text()), file.at());
    }

    private Map<String, String> moved(Map<String, String> tags) {
        return tags.entrySet().stream()
                .collect(
                        Collectors.toMap(tag -> moved(tag.getKey()), tag -> moved(tag.getValue())));
    }

    private String moved(String text) {
        return text.replace(SAMPLE.region, region).replace(SAMPLE.cluster, cluster);
    }
}
