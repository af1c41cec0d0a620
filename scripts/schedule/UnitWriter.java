package scripts.schedule;

import cluster.CommandWords;

import output.Console;
import output.Launcher;

import report.Outcome;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the systemd units of a schedule, unless they would replace those of another cluster.
 *
 * @param typed the arguments of scheduled
 */
public record UnitWriter(Console console, List<String> typed) {
    /** Returns the exit code. */
    public int write(Path path, String prefix, Target target, Schedule schedule)
            throws IOException {
        String user = System.getProperty("user.name");
        Map<String, String> units =
                new Units(this::launcher, user, console.env()).of(prefix, target, schedule);
        String cluster = target.cluster();
        UnitFolder folder = new UnitFolder(path);
        Optional<String> conflict = folder.conflict(units.keySet(), cluster);
        if (conflict.isPresent()) {
            String why = conflict.get() + ". Give each cluster its own --name";
            console.error(why, withOwnName(cluster));
            return Outcome.REFUSED.exitCode();
        }
        folder.write(units);
        Optional<String> installed = UnitFolder.INSTALLED.conflict(units.keySet(), cluster);
        if (installed.isPresent()) {
            String advice = "Do not copy the new units over it. Use: " + withOwnName(cluster);
            console.err().println("Warning: " + installed.get() + ". " + advice);
        }
        return 0;
    }

    /** The typed command with a name that is derived from the cluster's. */
    private String withOwnName(String cluster) {
        List<String> words = new ArrayList<>(typed);
        int given = words.indexOf("--name");
        if (given >= 0) {
            words.subList(given, given + 2).clear();
        }
        words.removeIf(word -> word.startsWith("--name="));
        words.addAll(List.of("--name", ScheduleOptions.Prefix.of(cluster)));
        return Launcher.of(console.env()).command("scheduled") + " " + CommandWords.quoted(words);
    }

    /** The words that start a command from any directory. systemd needs an absolute path. */
    private List<String> launcher(String command) {
        Launcher launcher = Launcher.of(console.env());
        String path = unquoted(launcher.before().strip());
        // Without a space after it, the path is a folder of links, with one program for each
        // command.
        boolean takesCommand = launcher.before().endsWith(" ");
        List<String> words =
                new ArrayList<>(
                        takesCommand
                                ? List.of(path, command + launcher.after())
                                : List.of(path + command));
        if (words.get(0).contains("/")) {
            words.set(0, Path.of(words.get(0)).toAbsolutePath().normalize().toString());
        } else {
            Launcher.workingFolder(console.env())
                    .ifPresent(folder -> words.addAll(0, List.of("-C", folder)));
            words.add(0, "/usr/bin/env");
        }
        return words;
    }

    private static String unquoted(String shellWord) {
        return shellWord.replaceFirst("(?s)^'(.*)'$", "$1").replace("'\\''", "'");
    }
}
