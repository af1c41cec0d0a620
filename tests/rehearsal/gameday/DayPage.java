package gameday;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import gameday.KeyFigures.Fact;
import gameday.KeyFigures.Figure;
import node.Writer;
import html.Block;
import html.Page;
import html.RowsBlock;
import report.Row;
import report.Rows;
import report.Tone;

/** A game day as an HTML page. */
public final class DayPage {
    private DayPage() {
    }

    public static Page of(Day day) {
        Tone tone = switch (day.verdict()) {
            case PROVED -> Tone.GOOD;
            case NOT_PROVED -> Tone.BAD;
            case UNFINISHED -> Tone.DOUBTFUL;
        };
        List<Block> blocks = new ArrayList<>();
        day.proof().ifPresent(proof -> {
            blocks.add(figures(day, proof));
            blocks.add(writes(day, proof));
        });
        if (!day.entries().isEmpty()) {
            blocks.add(new StepChart("Timeline", day.took().toMillis(),
                    day.entries().stream().map(e -> bar(day, e)).toList()));
        }
        if (!day.outcomes().isEmpty()) {
            blocks.add(new RowsBlock(members(day)));
        }
        if (day.proof().isEmpty()) {
            blocks.add(new RowsBlock(new Rows("Scope of this test", List.of(Row.prose(sentence(day.claim()))))));
        }
        return new Page("Game day " + day.scenario().name(), tone, capital(day.verdict().label()), sentence(day.because()),
                List.of("took " + Math.max(1, day.took().toSeconds()) + " s", day.setting(),
                        day.began().toString().substring(0, 16).replace('T', ' ') + " UTC", "local AWS simulator"), blocks);
    }

    private static KeyFigures figures(Day day, Proof proof) {
        boolean wanted = day.scenario().losesData();
        List<Figure> figures = List.of(
                new Figure(Proof.number(proof.total()), "writes acknowledged", Tone.PLAIN),
                new Figure(Proof.number(proof.totalFound()), "recovered", wanted ? Tone.PLAIN : Tone.GOOD),
                new Figure(Proof.number(proof.totalLost()), "lost",
                        proof.totalLost() == 0 ? Tone.GOOD : proof.lost() == 0 ? Tone.DOUBTFUL : Tone.BAD));
        List<Fact> facts = new ArrayList<>();
        proof.recoveryPoint().ifPresent(point -> {
            facts.add(new Fact("Recovery point", point + ", the newest snapshot of "
                    + String.join(" and ", proof.recoveryMembers())));
            facts.add(new Fact("After that point", Proof.number(proof.later()) + " writes acknowledged, "
                    + Proof.number(proof.laterFound()) + " recovered"));
        });
        day.prediction().ifPresent(text -> facts.add(new Fact("Start order", text)));
        facts.add(new Fact("Discarded", proof.discardedData() + " (observed for " + proof.lookedAgainAfter().toSeconds()
                + " s)"));
        facts.add(new Fact("Hash", hashes(proof) + " at revision " + proof.revision()));
        return new KeyFigures("Results", figures, facts, sentence(day.claim()));
    }

    private static String hashes(Proof proof) {
        Map<Long, List<String>> byHash = new LinkedHashMap<>();
        proof.hashes().forEach((member, hash) -> byHash.computeIfAbsent(hash, h -> new ArrayList<>()).add(member));
        return String.join("; ", byHash.entrySet().stream().map(e -> e.getKey() + " on " + String.join(", ", e.getValue()))
                .toList());
    }

    private static WriteChart writes(Day day, Proof proof) {
        Set<String> found = day.found();
        List<Long> kept = new ArrayList<>();
        List<Long> gone = new ArrayList<>();
        for (Writer.Ack ack : day.acks()) {
            (found.contains(ack.key()) ? kept : gone).add(since(day, ack.at()));
        }
        return new WriteChart("Acknowledged writes", kept, gone,
                proof.recoveryPoint().map(point -> since(day, point)).orElse(-1L), day.took().toMillis(),
                "the newest snapshot of " + String.join(" and ", proof.recoveryMembers()),
                day.scenario().losesData() ? Tone.BAD : Tone.DOUBTFUL,
                day.scenario().losesData() ? "lost" : "lost (written after the snapshots)");
    }

    private static long since(Day day, Instant at) {
        return Duration.between(day.began(), at).toMillis();
    }

    private static StepChart.Bar bar(Day day, StepHistory.Entry entry) {
        int code = entry.exitCode().orElse(0);
        return new StepChart.Bar(entry.isCommand() ? entry.command() : capital(entry.name()), entry.isCommand(),
                code == 0 ? "" : "exit " + code, since(day, entry.at()), entry.took().toMillis(),
                entry.asWanted() ? entry.isCommand() ? Tone.GOOD : Tone.PLAIN : Tone.BAD);
    }

    private static Rows members(Day day) {
        List<Row> clusters = new ArrayList<>();
        for (String etcd : day.outcomes().stream().map(VolumeOutcome::etcd).distinct().toList()) {
            Map<String, List<VolumeOutcome>> byMember = new LinkedHashMap<>();
            day.outcomes().stream().filter(f -> f.etcd().equals(etcd))
                    .forEach(f -> byMember.computeIfAbsent(f.member(), m -> new ArrayList<>()).add(f));
            List<Row> members = new ArrayList<>();
            byMember.forEach((member, volumes) -> members.add(
                    Row.of(member, volumes.get(0).zone()).with(volumes.stream().map(DayPage::volume).toList())));
            long live = byMember.values().stream()
                    .filter(f -> f.stream().anyMatch(x -> x.kind() == VolumeOutcome.Kind.LIVE)).count();
            clusters.add(Row.of("etcd " + etcd, live + "/" + members.size() + " members have a tagged volume").with(members));
        }
        return new Rows("Members, zones and volumes", clusters);
    }

    private static Row volume(VolumeOutcome outcome) {
        String volume = outcome.volume();
        return switch (outcome.kind()) {
            case LIVE -> Row.of(Tone.GOOD, "active").and(volume, outcome.snapshot().isEmpty() ? "" : "from " + outcome.snapshot());
            case RETIRED -> Row.of(Tone.PLAIN, "retired").and(volume, "kept; its discovery tags are stashed");
            case LOST -> Row.of(Tone.BAD, "lost").and(volume, "deleted");
        };
    }

    private static String sentence(String words) {
        return capital(words) + (words.endsWith(".") ? "" : ".");
    }

    private static String capital(String words) {
        return words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }
}
