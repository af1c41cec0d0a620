///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Print a bash or zsh completion script for the commands and their options.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES CopySnapshots.java
//SOURCES FixTags.java
//SOURCES GameDay.java
//SOURCES InspectSnapshot.java
//SOURCES ListSnapshots.java
//SOURCES PracticeCloud.java
//SOURCES PruneSnapshots.java
//SOURCES Recover.java
//SOURCES RestoreVolume.java
//SOURCES Scheduled.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES VerifySnapshots.java

package scripts;

import java.util.List;
import java.util.concurrent.Callable;

import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import output.Console;
import output.HelpLayout;
import report.Report;
import command.Invocation;

/**
 * Prints what a shell needs to complete our command lines. It reads the commands' own options. `./jbang` saves
 * the text when it builds the commands, so that a new shell does not wait for a JVM.
 */
@Command(name = "completion", mixinStandardHelpOptions = true, version = "etcd-ops " + Report.TOOL_VERSION,
        description = {
            "Print a bash or zsh completion script for the commands and their options.",
            "To load it in the current shell, run: eval \"$(./jbang completion bash)\""},
        exitCodeList = {
            "0:the script was printed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "130:interrupted"},
        footer = {
            "  ./jbang completion bash >> ~/.bashrc",
            "  ./jbang completion zsh >> ~/.zshrc"})
public final class Completion implements Callable<Integer> {
    private enum Shell { bash, zsh }

    @Parameters(paramLabel = "SHELL", description = "bash or zsh")
    private Shell shell;

    private final Console console;

    Completion(Console console) {
        this.console = console;
    }

    /** One script serves both shells: it begins by asking which of them runs it. */
    @Override
    public Integer call() {
        CommandLine all = new CommandLine(CommandSpec.create());
        List.of(new CommandLine(new Completion(console)), new CommandLine(new FixTags()), new CommandLine(new GameDay()),
                new CommandLine(new InspectSnapshot()), new CommandLine(new PracticeCloud(console)),
                new CommandLine(new CopySnapshots()), new CommandLine(new PruneSnapshots()), new CommandLine(new RestoreVolume()),
                new CommandLine(new Recover()), new CommandLine(new Scheduled(console)),
                new CommandLine(new SnapshotAll()), new CommandLine(new VerifyQuorumVolumes()),
                new CommandLine(new VerifySnapshots()), new CommandLine(new ListSnapshots()))
                .forEach(command -> all.addSubcommand(command.getCommandName(), command));
        // The launcher itself runs these.
        List.of("clear-cache", "package", "test").forEach(name -> all.addSubcommand(name, CommandSpec.create()));
        console.out().print(AutoComplete.bash("jbang", all));
        console.out().flush();
        return 0;
    }

    public static int run(String[] args, Console console) {
        CommandLine line = new CommandLine(new Completion(console));
        return console.run(HelpLayout.installIn(line), Invocation.prepare(line, args));
    }

    public static void main(String[] args) {
        System.exit(run(args, Console.system()));
    }
}
