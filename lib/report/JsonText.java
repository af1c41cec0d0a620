package report;

import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.ObjectMapper;

/** JSON as every command prints it: indented, and safe to show on a terminal. */
public final class JsonText {
    private JsonText() {}

    /**
     * @param tree of JSON nodes, or of maps, lists and plain values
     */
    public static String of(Object tree) {
        DefaultIndenter indent = new DefaultIndenter("  ", "\n");
        DefaultPrettyPrinter pretty =
                new DefaultPrettyPrinter().withObjectIndenter(indent).withArrayIndenter(indent);
        String json = new ObjectMapper().writer().with(pretty).writeValueAsString(tree);
        return TerminalText.lines(json);
    }
}
