package html;

import static html.Markup.escaped;

import java.util.List;
import java.util.stream.Collectors;
import report.Tone;

/**
 * A self-contained HTML page: it fetches nothing and runs nothing. It is well-formed XML too, so that a test can parse it.
 *
 * @param kind     what the page shows, in a few words
 * @param verdict  the most important word
 * @param sentence the reason for the verdict, in one sentence
 * @param facts    where and when
 */
public record Page(String kind, Tone tone, String verdict, String sentence, List<String> facts, List<Block> blocks) {

    /** How every page looks: one column, light or dark as the browser is set, in the fonts of the device. */
    private static final String CSS = """
            :root { --ground: #fbfbfa; --card: #ffffff; --ink: #1c1e21; --quiet: #5b6067; --hair: #e2e3e5; --track: #eceded;
              --good: #12704a; --bad: #b3261e; --doubtful: #855300; --plain: #5b6067; }
            @media (prefers-color-scheme: dark) {
              :root { --ground: #131517; --card: #1b1e21; --ink: #eceef0; --quiet: #a3a9b1; --hair: #30353a; --track: #2a2e33;
                --good: #57c793; --bad: #ff8a80; --doubtful: #e9b04f; --plain: #a3a9b1; } }
            * { box-sizing: border-box; }
            html { -webkit-text-size-adjust: 100%; text-size-adjust: 100%; }
            body { margin: 0; overflow-wrap: anywhere; background: var(--ground); color: var(--ink);
              font: 1rem/1.55 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; }
            main { max-width: 46rem; margin: 0 auto; padding: 3.5rem 1.5rem 5rem; }
            p, ul, ol, dl, dd, h1, h2, h3 { margin: 0; padding: 0; }
            ul, ol { list-style: none; }
            header { padding-bottom: 2.25rem; }
            .kind { color: var(--quiet); }
            h1 { font-size: clamp(2.75rem, 11vw, 4.5rem); line-height: 1.08; letter-spacing: -0.03em; font-weight: 700;
              margin: 0.35rem 0 0.9rem; color: var(--plain); }
            .good > h1 { color: var(--good); } .bad > h1 { color: var(--bad); } .doubtful > h1 { color: var(--doubtful); }
            .sentence { font-size: 1.25rem; line-height: 1.4; max-width: 34rem; text-wrap: pretty; }
            .facts { display: flex; flex-wrap: wrap; gap: 0.1rem 1.25rem; margin-top: 1.1rem; color: var(--quiet);
              font-size: 0.875rem; }
            section { border-top: 1px solid var(--hair); padding: 2.25rem 0 2.5rem; }
            h2 { font-size: 1.125rem; line-height: 1.3; font-weight: 600; margin-bottom: 1.25rem; }
            h3 { font-size: 1rem; font-weight: 600; }
            code { font: 0.875em/1.5 ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace;
              overflow-wrap: anywhere; }
            .id { white-space: nowrap; }
            .plainly { padding-left: 1.15rem; list-style: disc; color: var(--quiet); font-size: 0.9375rem; }
            .plainly li + li { margin-top: 0.5rem; }
            .dot { width: 0.62em; height: 0.62em; flex: none; fill: currentColor; stroke: none; overflow: visible; }
            .dot path { stroke: currentColor; stroke-width: 2; fill: none; } .dot .full { fill: currentColor; stroke: none; }
            .dot .hollow { fill: none; stroke: currentColor; stroke-width: 1.4; }
            .good.dot, .word.good { color: var(--good); } .bad.dot, .word.bad { color: var(--bad); }
            .doubtful.dot, .word.doubtful { color: var(--doubtful); } .plain.dot, .word.plain { color: var(--plain); }
            a { color: inherit; }
        summary { color: var(--quiet); font-size: 0.875rem; cursor: pointer; }
            .word { font-weight: 600; }
            .rows > li + li { margin-top: 0.9rem; }
            .rows .rows { margin-top: 0.5rem; padding-left: 1.15rem; border-left: 1px solid var(--hair); }
            .rows .rows > li + li { margin-top: 0.4rem; }
            .row { display: flex; flex-wrap: wrap; gap: 0 0.8rem; align-items: baseline; }
            .row > span { min-width: 0; }
            .rows .prose { color: var(--quiet); max-width: 38rem; }
            .command { display: block; background: var(--card); border: 1px solid var(--hair); border-radius: 6px;
              padding: 0.6rem 0.85rem; }
            @media (max-width: 30rem) {
              main { padding: 2.25rem 1.15rem 3.5rem; } section { padding: 1.9rem 0 2rem; } }
            @media print { body { background: #fff; } section { break-inside: avoid; } }
            """;

    public Page {
        facts = List.copyOf(facts);
        blocks = List.copyOf(blocks);
    }

    public String html() {
        String css = blocks.stream().map(Block::css).distinct().collect(Collectors.joining());
        return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\" />\n"
                + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\" />\n"
                + "<meta name=\"color-scheme\" content=\"light dark\" />\n"
                + "<title>" + escaped(verdict + ": " + kind) + "</title>\n<style>\n" + CSS + css + "</style>\n</head>\n"
                + "<body>\n<main>\n<header class=\"" + tone.cssClass() + "\">\n<p class=\"kind\">" + escaped(kind) + "</p>\n"
                + "<h1>" + escaped(verdict) + "</h1>\n<p class=\"sentence\">" + escaped(sentence) + "</p>\n"
                + "<p class=\"facts\">" + String.join("", facts.stream().map(f -> "<span>" + escaped(f) + "</span> ").toList())
                + "</p>\n</header>\n" + String.join("", blocks.stream().map(Block::html).toList()) + "</main>\n</body>\n</html>";
    }
}
