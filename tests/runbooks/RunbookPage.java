package runbooks;

import docs.RepositoryTest;

import support.Checkout;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A page whose {@code sh} blocks are executed. Such a block holds only commands, so that it can be
 * pasted as a whole. A comment {@code <!-- exit 20 -->} on the next line lists its nonzero exit
 * codes, and a {@code text} block after that shows an excerpt of its output.
 */
public record RunbookPage(String name, List<String> lines, List<Part> parts) {
    static final Path ROOT = Checkout.root();
    private static final String FENCE = "```";
    private static final Pattern EXIT = Pattern.compile("<!-- exit ([0-9 ]+) -->");
    private static final Pattern WORLD =
            Pattern.compile(
                    "<!-- world: (\\S+)(?: --(etcd|etcd-manager))?"
                            + "(?: --etcd-version (\\d\\.\\d))?(?:; after (\\S+))? -->");

    /**
     * The blocks that one shell runs: all between a comment that names a world and the next such
     * comment.
     *
     * @param runs {@code etcd} for nodes that run etcd, {@code etcd-manager} for nodes that run the
     *     real etcd-manager
     * @param version the line of etcd beside the real etcd-manager; empty for the newest
     */
    record Part(
            String page,
            int line,
            String world,
            String runs,
            String version,
            String incident,
            List<Block> blocks) {
        boolean etcd() {
            return !runs.isEmpty();
        }

        Part with(String otherIncident, List<Block> otherBlocks) {
            return new Part(page, line, world, runs, version, otherIncident, otherBlocks);
        }

        List<Command> commands() {
            return blocks.stream().flatMap(block -> block.commands().stream()).toList();
        }

        @Override
        public String toString() {
            return (page + ":" + line + " " + incident.replaceAll(".*/|\\.sh", "")).strip();
        }
    }

    /**
     * Commands to paste, and the lines that they show.
     *
     * @param end the line that closes the block of commands
     * @param failures the nonzero exit codes, in the form in which {@link RunbookShell} reports
     *     them
     */
    record Block(List<Command> commands, int end, List<String> failures, List<String> shown) {
        static Block of(String command) {
            return new Block(List.of(new Command(0, command)), 0, List.of(), List.of());
        }

        /** The same commands in another scenario, where they succeed with these lines. */
        Block showing(String... lines) {
            return new Block(commands, end, List.of(), List.of(lines));
        }

        Block exiting(int code) {
            return new Block(commands, end, List.of("[exit " + code + "]"), shown);
        }

        /** Whether it runs nothing, so that the operator can edit it. */
        boolean onlySetsValues() {
            return commands.stream().map(Command::text).allMatch(RunbookPage::onlySetsValues);
        }

        String text() {
            return String.join("\n", commands.stream().map(Command::text).toList());
        }
    }

    /** A command as typed, with its further lines, which are indented. */
    record Command(int line, String text) {}

    static boolean onlySetsValues(String command) {
        return command.matches("(export )?(\\w+=('[^']*'|[^\\s$]*) ?)+");
    }

    boolean isForIncidents() {
        return name.matches("runbooks/(?!first-trial|before-maintenance|.*schedule).*");
    }

    /** All blocks, also of a page that names no world because it has a test of its own. */
    List<Block> blocks() {
        return IntStream.range(0, lines.size())
                .filter(n -> lines.get(n).equals(FENCE + "sh"))
                .mapToObj(n -> block(name, lines, n + 1))
                .toList();
    }

    /** The blocks under a second-level heading. */
    List<Block> section(String heading) {
        int start = lines.indexOf("## " + heading) + 1;
        if (start == 0) {
            throw new IllegalArgumentException(name + " has no section " + heading);
        }
        long end = start + lines.stream().skip(start).takeWhile(l -> !l.startsWith("## ")).count();
        return parts.stream()
                .flatMap(part -> part.blocks().stream())
                .filter(block -> block.end() > start && block.end() <= end)
                .distinct()
                .toList();
    }

    public static Stream<RunbookPage> all() {
        List<String> names = new ArrayList<>(List.of("README.md"));
        for (String folder : List.of("docs", "runbooks")) {
            String[] pages = ROOT.resolve(folder).toFile().list((in, name) -> name.endsWith(".md"));
            Stream.of(pages).sorted().forEach(name -> names.add(folder + "/" + name));
        }
        return names.stream().map(RunbookPage::read);
    }

    static RunbookPage read(String name) {
        List<String> lines = RepositoryTest.read(ROOT.resolve(name)).lines().toList();
        List<Part> parts = new ArrayList<>();
        for (int n = 0; n < lines.size(); n++) {
            Matcher world = WORLD.matcher(lines.get(n));
            if (world.matches()) {
                parts.add(
                        new Part(
                                name,
                                n + 1,
                                world.group(1),
                                Objects.toString(world.group(2), ""),
                                Objects.toString(world.group(3), ""),
                                Objects.toString(world.group(4), ""),
                                valuesIn(parts)));
            } else if (lines.get(n).equals(FENCE + "sh") && !parts.isEmpty()) {
                Block block = block(name, lines, n + 1);
                parts.get(parts.size() - 1).blocks().add(block);
                n = block.end() - 1;
            }
        }
        return new RunbookPage(name, lines, parts);
    }

    /** A page sets its values once, in its first block. Every later part begins with them too. */
    private static List<Block> valuesIn(List<Part> earlier) {
        return new ArrayList<>(
                earlier.stream()
                        .flatMap(part -> part.blocks().stream())
                        .limit(1)
                        .filter(Block::onlySetsValues)
                        .toList());
    }

    private static Block block(String page, List<String> lines, int first) {
        List<Command> commands = new ArrayList<>();
        int n = first;
        for (; !lines.get(n).equals(FENCE); n++) {
            String line = lines.get(n);
            if (!line.startsWith(" ")) {
                commands.add(new Command(n + 1, line));
                continue;
            }
            if (commands.isEmpty()) {
                throw new IllegalStateException(
                        page + ":" + (n + 1) + ": a block begins with a command");
            }
            Command begun = commands.remove(commands.size() - 1);
            commands.add(new Command(begun.line(), begun.text() + "\n" + line));
        }
        int end = n + 1;
        Matcher exit = EXIT.matcher(end < lines.size() ? lines.get(end) : "");
        if (!exit.matches()) {
            return new Block(commands, end, List.of(), shown(lines, end));
        }
        List<String> failures =
                Stream.of(exit.group(1).split(" ")).map(code -> "[exit " + code + "]").toList();
        return new Block(commands, end, failures, shown(lines, end + 1));
    }

    /** The lines of the block that follows at once; none where no such block follows. */
    private static List<String> shown(List<String> lines, int after) {
        boolean follows =
                lines.size() > after + 1
                        && lines.get(after).isEmpty()
                        && lines.get(after + 1).equals(FENCE + "text");
        if (!follows) {
            return List.of();
        }
        List<String> rest = lines.subList(after + 2, lines.size());
        return List.copyOf(rest.subList(0, rest.indexOf(FENCE)));
    }

    @Override
    public String toString() {
        return name;
    }
}
