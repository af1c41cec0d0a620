package restoretest;

import cluster.CommandWords;
import cluster.Plural;

import data.EtcdPrograms;
import data.Workplace;

import etcd.RunningEtcd;

import image.Judged;

import picocli.CommandLine.Option;

import report.Foreseen;
import report.Outcome;
import report.Problem;
import report.Report;
import report.Row;
import report.Rows;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The option to start a real etcd from the data of snapshots, and what came of it. */
public final class StartOptions {
    @Option(
            names = "--start",
            description =
                    "run a restore test: start a private, local etcd from each member's data and"
                            + " read all keys")
    private boolean isAsked;

    private final Map<Asked, Proof> proofs = new LinkedHashMap<>();

    public boolean isAsked() {
        return isAsked;
    }

    /**
     * The data of an etcd cluster.
     *
     * @param cluster of kops; empty where the data lies in files
     * @param set of its snapshots; null where they were named one by one
     * @param before the set that was taken before it; empty where none is known
     */
    public record Asked(String cluster, String set, Judged data, Optional<Asked> before) {
        public Asked(String cluster, String set, Judged data) {
            this(cluster, set, data, Optional.empty());
        }

        private long lastIndex() {
            return data.snapshots().stream().mapToLong(i -> i.data().lastIndex()).max().orElse(0);
        }

        /** How many entries of the log a restore from the set before would lose. */
        private Optional<Long> newEntries() {
            return before.map(Asked::lastIndex)
                    .filter(last -> last > 0 && last <= lastIndex())
                    .map(last -> lastIndex() - last);
        }
    }

    /**
     * Starts the members of an etcd cluster.
     *
     * @throws Foreseen where this machine cannot do so
     */
    public Proof prove(Asked asked, Workplace here, Report report) {
        String doing =
                "starting "
                        + (asked.data.etcd() + " of " + asked.cluster).replaceFirst(" of $", "");
        try {
            Proof proof = RestoreTestRunner.run(asked.data, here);
            proofs.put(asked, proof);
            if (!proof.isProved()) {
                report.add(
                        Problem.error(ProblemCode.NOT_PROVED, asked.data.etcd(), proof.because()));
            }
            for (String alarm : proof.alarms()) {
                ProblemCode code = ProblemCode.ALARM_ACTIVE;
                String summary =
                        "The data has the alarm " + alarm + ", so etcd would refuse writes.";
                report.add(Problem.warning(code, asked.data.etcd(), summary, code.remedy()));
            }
            return proof;
        } catch (RunningEtcd.Starved starved) {
            String why = doing + ": " + starved.getMessage();
            Problem unread =
                    Problem.error(
                            ProblemCode.DATA_UNREAD,
                            asked.data.etcd(),
                            why,
                            RunningEtcd.Starved.REMEDY);
            throw new Foreseen(Outcome.UNKNOWN, unread, why, "free -m");
        } catch (EtcdPrograms.MissingEtcd missing) {
            throw new Foreseen(
                    Outcome.UNKNOWN,
                    ProblemCode.NO_ETCD,
                    doing + ": " + missing.getMessage(),
                    missing.remedy());
        } catch (IOException cannot) {
            throw new Foreseen(
                    Outcome.UNKNOWN,
                    ProblemCode.NO_SPACE,
                    doing + " in " + here.folder() + ": " + cannot.getMessage(),
                    "df -h " + CommandWords.quoted(here.folder().toString()));
        }
    }

    /** What the proofs say together. */
    public Outcome outcome() {
        if (proofs.values().stream().allMatch(Proof::isWhole)) {
            return Outcome.HEALTHY;
        }
        return proofs.values().stream().allMatch(Proof::isProved) ? Outcome.DEGRADED : Outcome.LOST;
    }

    /** The part of the report that says what was started. */
    public void fill(ObjectNode json) {
        if (isAsked) {
            ArrayNode all = json.putArray("proofs");
            proofs.forEach((asked, proof) ->
                    proof.fill(
                            all.addObject()
                                    .put("cluster", asked.cluster)
                                    .put("set", asked.set)
                                    .put("set_before", asked.before.map(Asked::set).orElse(null))
                                    .put("set_before_lacks", asked.newEntries().orElse(null))));
        }
    }

    /** The same for people. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        proofs.forEach((asked, proof) -> {
            lines.add("");
            lines.add(proof.verdict());
            sentences(asked, proof).forEach(sentence -> lines.add("  " + sentence));
        });
        return lines;
    }

    private static List<String> sentences(Asked asked, Proof proof) {
        List<String> sentences = new ArrayList<>();
        if (asked.set != null) {
            sentences.add("snapshot set " + asked.set + " of " + asked.cluster);
        }
        sentences.addAll(proof.sentences());
        asked.newEntries()
                .ifPresent(lacks ->
                        sentences.add(
                                "the previous snapshot set, "
                                        + asked.before.orElseThrow().set
                                        + ", is "
                                        + Plural.of(lacks, "WAL entry")
                                        + " behind"));
        return sentences;
    }

    /** The result of each restore test, for the first sentence of a page. */
    public List<String> results() {
        return proofs.values().stream()
                .map(proof ->
                        proof.etcd().etcd()
                                + (proof.isProved() ? " passed" : " failed")
                                + " the restore test: "
                                + proof.because())
                .toList();
    }

    /** The details for a page. */
    public List<Rows> blocks() {
        List<Rows> blocks = new ArrayList<>();
        proofs.forEach((asked, proof) -> {
            List<String> sentences = new ArrayList<>(List.of(proof.verdict()));
            sentences.addAll(sentences(asked, proof));
            String title = "Restore test of " + asked.data.etcd();
            blocks.add(new Rows(title, sentences.stream().map(Row::prose).toList()));
        });
        return blocks;
    }
}
