package scripts.inspect;

import command.Context;

import html.Block;
import html.JudgementPage;
import html.RowsBlock;

import image.Inspected;
import image.InspectionReport;
import image.Judged;

import output.EtcdReport;

import report.Outcome;
import report.Problem;

import restoretest.StartOptions;

import scripts.export.CopyList;
import scripts.export.Exporter;
import scripts.export.NamedBackups;
import scripts.export.Unserved;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a run has found so far, as JSON, a table and a page. A failed run prints it too. */
public final class Findings {
    private final Context ops;
    private final StartOptions start;
    private final boolean isExporting;
    private final Volumes volumes;
    private final NamedBackups backups = new NamedBackups();
    private List<Judged> etcds = List.of();
    private CopyList copies = new CopyList(List.of());
    private Optional<Unserved> lostObjects = Optional.empty();
    private Optional<Exporter> exports = Optional.empty();

    public Findings(Context ops, StartOptions start, boolean isExporting, Volumes volumes) {
        this.ops = ops;
        this.start = start;
        this.isExporting = isExporting;
        this.volumes = volumes;
    }

    public void addVolumes(List<Inspected> read, List<Judged> results) {
        etcds = results;
        InspectionReport.problems(etcds).forEach(ops.report()::add);
        ops.report().count("snapshots", read.size());
        ops.report().count("blocks_read", read.stream().mapToInt(Inspected::blocks).sum());
    }

    public NamedBackups backups() {
        return backups;
    }

    public void addCopies(CopyList all) {
        copies = all;
    }

    /** Call it before the export, so that a run that fails still lists what it has written. */
    public void addExportsOf(Exporter exporter) {
        exports = Optional.of(exporter);
    }

    public void addLostObjects(Unserved lost) {
        lostObjects = Optional.of(lost);
    }

    /** A restore test overrules what the files suggest. */
    public Outcome outcome() {
        Stream<Outcome> ofVolumes =
                start.isAsked() ? Stream.of(start.outcome()) : etcds.stream().map(Outcomes::of);
        return Outcomes.worst(Stream.concat(ofVolumes, backups.outcome().stream()));
    }

    public void fill(ObjectNode json) {
        InspectionReport.fill(json, etcds);
        backups.fill(json);
        copies.fill(json);
        lostObjects.ifPresent(lost -> lost.fill(json));
        start.fill(json);
        if (isExporting) {
            ArrayNode written = json.putArray("exports");
            exports.ifPresent(exporter -> exporter.fill(written));
        }
    }

    /**
     * --not-in asks what was lost, so the health of the old snapshots is shown only on request.
     *
     * @param asksForHealth whether another option needs the usual table
     * @param health prints that table
     */
    public void table(PrintWriter out, boolean isVerbose, boolean asksForHealth, Runnable health) {
        if (lostObjects.isEmpty()) {
            health.run();
            return;
        }
        out.println(lostObjects.get().summary());
        out.println();
        for (String line : lostObjects.get().lines(isVerbose)) {
            ops.console().fitted(line, 2).forEach(out::println);
        }
        if (asksForHealth || ops.invocation().given().containsKey("--verbose")) {
            out.println();
            health.run();
        } else if (ops.report().outcome().exitCode() != 0) {
            out.println();
            out.println(
                    "The exit code refers to the health of the inspected snapshots. See --verbose.");
        }
    }

    public void details(PrintWriter out) {
        etcds.forEach(etcd -> InspectionReport.print(etcd, out));
        backups.sentences().forEach(out::println);
        out.println();
        copies.lines().forEach(out::println);
        start.lines().forEach(out::println);
        exports.ifPresent(exporter -> exporter.lines().forEach(out::println));
    }

    public String page(EtcdReport finished) {
        Sources sources = volumes.sources();
        List<String> sentences = new ArrayList<>(sources.sentence().stream().toList());
        lostObjects.ifPresent(found -> sentences.add(found.summary() + "."));
        sentences.add(String.join("; ", results(finished)) + ".");

        List<Block> blocks = new ArrayList<>(start.blocks().stream().map(RowsBlock::new).toList());
        etcds.forEach(etcd -> blocks.add(Logs.of(etcd)));
        if (!etcds.isEmpty()) {
            blocks.add(new RowsBlock(sources.ofMembers(etcds)));
        }
        String kind = start.isAsked() ? "Restore test" : "Data in snapshots";
        return JudgementPage.of(finished, kind, String.join(" ", sentences), blocks).html();
    }

    /** A run that has no result gives its reason instead. */
    private List<String> results(EtcdReport finished) {
        List<String> results = new ArrayList<>(start.results());
        if (!start.isAsked()) {
            etcds.forEach(etcd -> results.add(etcd.etcd() + ": " + InspectionReport.able(etcd)));
        }
        results.addAll(backups.sentences());
        if (results.isEmpty() || finished.outcome() == Outcome.UNKNOWN) {
            finished.problems().stream()
                    .filter(problem -> problem.severity() == Problem.Severity.ERROR)
                    .findFirst()
                    .ifPresent(problem -> results.add(problem.summary()));
        }
        return results.isEmpty() ? List.of("There is no result") : results;
    }
}
