package lives;

import steps.Section;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The manual procedures, block by block. A block that fails ends its section, and the reader checks
 * the cluster again, as the pages say.
 *
 * @param paste runs one command, and lets the time to the next one pass
 */
record Runbooks(Life life, Function<String, Answer> paste) {
    private static final String CLUSTER = " --cluster " + Account.CLUSTER;
    private static final String SAVE = "./jbang snapshot-all" + CLUSTER;
    private static final String RESTORE = "./jbang restore-volume" + CLUSTER;
    static final Pattern ETCD = Pattern.compile("\\b(main|events|cilium|leases)\\b");
    static final Pattern NODE = Pattern.compile("\\b(i-\\w+)");
    static final Pattern ZONE = Pattern.compile("(" + Account.REGION + "\\w)");

    /** Empty if the line names a section that only a person can follow. */
    static Optional<Section> procedureOf(String line) {
        return Stream.of(Section.values())
                .filter(section -> section.kind() == Section.Kind.PROCEDURE)
                .filter(it -> line.startsWith("# Read " + it.runbook() + ", " + it.heading() + ":"))
                .findFirst();
    }

    /** Follows the section, and returns the command with which it ends. */
    String follow(Section section, String line) {
        String found = line.substring(line.indexOf(": "));
        List<String> etcds = all(ETCD, found);
        List<String> nodes = all(NODE, found);
        List<String> zones = all(ZONE, found);
        switch (section) {
            case READ_VOLUMES -> {
                return readVolumes();
            }
            case READ_AGAIN -> {
                life.account.pass(Duration.ofMinutes(15));
                return readVolumes();
            }
            case DETACH_SPARE -> {
                String volume = all(Pattern.compile("(vol-\\w+)"), found).getFirst();
                String retire =
                        "./jbang fix-tags" + CLUSTER + " --retire --inspect --volume " + volume;
                if (check(retire).refusal().isEmpty()) {
                    onNodes("stop_etcd", etcds, nodes);
                    return paste.apply(retire).next().stream().findFirst().orElse(Commands.VERIFY);
                }
            }
            case DETACH_UNUSED -> onNodes("detach_unused", etcds, nodes);
            case START_NODES -> {
                return paste.apply(Shell.line(List.of(), words("start_nodes", zones)))
                        .next()
                        .getFirst();
            }
            case JOIN_IN_TURN -> onNodes("join_in_turn", etcds, nodes);
            case REPLACE_MEMBER -> {
                return replace(all(Pattern.compile("member (\\S+)"), found).getFirst(), etcds);
            }
            case RESTORE -> {
                return restore(etcds);
            }
            case START_QUORUM -> {
                return paste.apply(Shell.line(etcds, words("start_quorum", nodes())))
                        .next()
                        .getFirst();
            }
            case START_IN_ORDER ->
                    onNodes(
                            "start_quorum",
                            etcds,
                            life.account.running().stream()
                                    .filter(node -> zones.contains(node.zone))
                                    .map(node -> node.id)
                                    .toList());
            case START_ALL -> onNodes("start_all", etcds, nodes());
            default -> throw new IllegalArgumentException(line);
        }
        return Commands.VERIFY;
    }

    private String readVolumes() {
        paste.apply(SAVE);
        return Commands.VERIFY + " --inspect";
    }

    /** manual-restore.md. */
    private String restore(List<String> etcds) {
        String restore = RESTORE + " --etcd " + etcds.getFirst() + " --inspect";
        paste.apply(SAVE);
        String refusal = check(restore).refusal();
        if (!refusal.isEmpty()) {
            return List.of("NO_RESTORABLE_SET", "MEMBERS_MIXED", "SURVIVOR_UNCLEAR")
                            .contains(refusal)
                    ? Commands.VERIFY + " --inspect"
                    : "# Read runbooks/restore-troubleshooting.md, The plan is refused";
        }
        onNodes("stop_etcd", etcds, nodes());
        Answer restored = paste.apply(restore);
        if (!restored.refusal().isEmpty()) {
            return Commands.VERIFY + " --inspect";
        }
        String set = life.account.plannedSet;
        if (onNodes("start_quorum", etcds, nodes()) && hasLeader(etcds)) {
            paste.apply(restore + " --set " + set + " --stage rest");
            onNodes("start_all", etcds, nodes());
        }
        return Commands.VERIFY;
    }

    /** one-member-volume-lost.md. */
    private String replace(String member, List<String> named) {
        String replace = RESTORE + " --member " + member + " --empty";
        List<String> planned = check(replace).next();
        if (planned.isEmpty()) {
            replace += " --etcd " + String.join(" --etcd ", named);
            planned = check(replace).next();
        }
        List<String> lost = all(ETCD, String.join(" ", planned));
        if (planned.isEmpty()) {
            return Commands.VERIFY;
        }
        if (!hasLeader(lost)) {
            return "# Read runbooks/quorum-lost.md, Procedure";
        }
        String created = planned.getFirst();
        List<String> waiting =
                life.account.running().stream()
                        .filter(node -> created.endsWith(node.zone))
                        .filter(node -> !isLiving(node, member, lost))
                        .map(node -> node.id)
                        .toList();
        onNodes("stop_etcd", lost, waiting);
        paste.apply(replace);
        if (waiting.isEmpty()) {
            paste.apply(Shell.line(List.of(), words("start_nodes", all(ZONE, created))));
        }
        onNodes("start_all", lost, nodes());
        return Commands.VERIFY;
    }

    private boolean isLiving(Node node, String lostMember, List<String> etcds) {
        return life.account.heldBy(node).stream()
                .anyMatch(volume ->
                        etcds.stream()
                                .filter(etcd -> Mounter.finds(volume, etcd))
                                .anyMatch(
                                        etcd -> !Mounter.member(volume, etcd).equals(lostMember)));
    }

    private Answer check(String line) {
        life.signIn();
        Answer answer = Commands.check(life.account, line);
        life.story.add("> check_plan " + line.replace(CLUSTER, "") + " " + answer.refusal());
        return answer;
    }

    private boolean hasLeader(List<String> etcds) {
        return etcds.stream().allMatch(etcd -> life.account.etcds.get(etcd).serves());
    }

    private List<String> nodes() {
        return life.account.running().stream().map(node -> node.id).toList();
    }

    private boolean onNodes(String function, List<String> etcds, List<String> nodes) {
        return !nodes.isEmpty()
                && paste.apply(Shell.line(etcds, words(function, nodes))).refusal().isEmpty();
    }

    private static List<String> words(String function, List<String> arguments) {
        return Stream.concat(Stream.of(function), arguments.stream()).toList();
    }

    static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(it -> it.group(1)).distinct().toList();
    }
}
