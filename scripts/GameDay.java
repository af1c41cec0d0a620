///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Run a local recovery drill: lose quorum, restore, verify the data. Needs no AWS.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES ../tests/rehearsal/disk/package-info.java
//SOURCES ../tests/rehearsal/gameday/package-info.java
//SOURCES ../tests/rehearsal/iam/package-info.java
//SOURCES ../tests/rehearsal/node/package-info.java
//SOURCES ../tests/rehearsal/practice/package-info.java
//SOURCES ../tests/rehearsal/s3/package-info.java

package scripts;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;

import output.EtcdReport;
import tools.jackson.databind.node.ObjectNode;
import gameday.Day;
import gameday.DayPage;
import gameday.DayTable;
import gameday.Interrupted;
import gameday.Scenario;
import gameday.Scenarios;
import node.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import practice.Worlds;
import report.Problem;
import tags.ProblemCode;
import report.Foreseen;
import output.Launcher;
import report.Outcome;
import command.Context;
import command.ReportingCommand;

/** Hurts a practice cluster, types the commands an operator would type, and proves what they brought back. */
@Command(name = "game-day",
        description = {
            "Run a local recovery drill: lose quorum, restore, verify the data. Needs no AWS."},
        exitCodeList = {
            "0:the drill passed",
            "1:internal error, or JBang could not build a script",
            "2:usage error",
            "20:the drill failed: data was lost, members differ, or a step had an unexpected result",
            "22:this machine cannot run the drill",
            "130:interrupted; the drill has no result"},
        footer = {
            "  ./jbang game-day",
            "  ./jbang game-day --scenario wrong-order --page game-day.html"})
public final class GameDay extends ReportingCommand {
    @Option(names = "--scenario", paramLabel = "NAME", converter = ScenarioName.class, defaultValue = Scenarios.QUORUM_LOST,
            description = "the failure to simulate (default: ${DEFAULT-VALUE})")
    private Scenario scenario;

    @Option(names = "--list-scenarios", description = "list the scenarios and exit")
    private boolean listScenarios;

    @Mixin
    private NodeOptions nodes;

    @Mixin
    private ReportingCommand.PageOptions page;

    private Context ops;
    private Day day;

    /** It needs no connection to AWS. */
    @Override
    protected void warmUp(String[] args) {
    }

    @Override
    protected boolean answers(PrintStream out) {
        if (listScenarios) {
            Scenarios.all().forEach(s -> out.printf("%-16s %s%n", s.name(), s.lesson()));
        }
        return listScenarios;
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        String again = Launcher.of(ops.console().env()).command("game-day");
        ops.report().where("", Worlds.REGION, Worlds.CLUSTER);
        day = new Day(scenario, nodes.etcdManager(), nodes.etcdVersion(), ops::say, ops.stop()::isAsked);
        Path launcher = Day.launcher(ops.console().env()).orElseThrow(() -> new Foreseen(Outcome.UNKNOWN, ProblemCode.NO_CLONE,
                "game-day needs a clone or a package of etcd-ops, but ./jbang was not found in this directory or its parents",
                "cd CLONE && ./jbang game-day"));
        day.lacks().ifPresent(what -> {
            throw new Foreseen(Outcome.UNKNOWN, ProblemCode.NO_ETCD, what, again);
        });
        try {
            day.run(launcher, nodes.tier());
        } catch (Interrupted ended) {
            return Outcome.INTERRUPTED;
        } catch (IOException cannot) {
            throw new Foreseen(Outcome.UNKNOWN, ProblemCode.NO_REHEARSAL,
                    "cannot run scenario " + scenario.name() + ": " + cannot.getMessage(),
                    again + (nodes.tier().isEmpty() ? " --tier directory" : ""));
        }
        count();
        if (day.verdict() == Day.Verdict.PROVED) {
            return Outcome.DONE;
        }
        ops.report().add(Problem.error(ProblemCode.NOT_PROVED, "", day.because(),
                again + " --scenario " + scenario.name()));
        return Outcome.LOST;
    }

    private void count() {
        ops.report().count("steps", day.entries().size());
        ops.report().count("commands", day.entries().stream().filter(e -> e.isCommand()).count());
        day.proof().ifPresent(proof -> {
            ops.report().count("keys_acknowledged", proof.acked());
            ops.report().count("keys_lost", proof.lost());
        });
    }

    @Override
    protected void fill(ObjectNode json) {
        if (day != null) {
            day.fill(json);
        }
    }

    @Override
    protected void table(PrintWriter out) {
        new DayTable(out, ops.console()).print(day);
    }

    @Override
    protected String page(EtcdReport finished) {
        return DayPage.of(day).html();
    }

    static final class ScenarioName implements ITypeConverter<Scenario> {
        @Override
        public Scenario convert(String value) {
            return Scenarios.named(value).orElseThrow(() -> new TypeConversionException("unknown scenario " + value
                    + "; see --list-scenarios"));
        }
    }

    public static void main(String[] args) {
        main(new GameDay(), args);
    }
}
