package runbooks;

import runbooks.RunbookPage.Block;
import runbooks.RunbookPage.Part;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The blocks of quorum-lost.md in the other outages that the page promises to repair. */
final class QuorumLostOutages {
    private static final Part PAGE = RunbookPage.read("runbooks/quorum-lost.md").parts().getFirst();

    /** The position of the block that shows the plan. */
    private static final int PLAN = 1;

    private QuorumLostOutages() {}

    static Stream<Part> parts() {
        Block plan = PAGE.blocks().get(PLAN);
        Block remount =
                plan.showing(
                                "Cause  The volume has failed: main/b, main/c (VOLUME_UNUSABLE)",
                                "3.  Remount the volume of main/b",
                                "4.  Remount the volume of main/c")
                        .exiting(20);
        return Stream.of(
                outage("three-masters", "", "volumes-read-only", remount),
                withoutLateWrite(outage("three-masters", "3.5", "one-member", plan.showing())),
                withoutLateWrite(outage("three-masters", "3.5", "tags-lost", plan.showing())),
                withoutLateWrite(outage("single-master", "", "single-master", plan.showing())));
    }

    private static Part outage(String world, String etcdVersion, String incident, Block plan) {
        List<Block> blocks = new ArrayList<>(PAGE.blocks());
        blocks.set(PLAN, plan);
        String script = "tests/rehearsal/incidents/" + incident + ".sh";
        return new Part(PAGE.page(), PAGE.line(), world, PAGE.runs(), etcdVersion, script, blocks);
    }

    /** The last block reads a key that only some incidents write, and keep. */
    private static Part withoutLateWrite(Part part) {
        return part.with(part.incident(), part.blocks().subList(0, part.blocks().size() - 1));
    }
}
