package command;

import java.util.ArrayList;
import java.util.List;

/** The options that protect snapshots. A command that prints itself again must keep them. */
public final class SafetyOptions {
    /** Each of them takes one value. */
    private static final String NAME = "--(keep-[a-z]+|max-[a-z-]+|lock|kms-key)";

    private SafetyOptions() {}

    /** The options of this run with their values, as they were typed. */
    public static List<String> of(Invocation invocation) {
        List<String> typed = invocation.arguments();
        List<String> words = new ArrayList<>();
        for (int n = 0; n < typed.size(); n++) {
            if (typed.get(n).matches(NAME)) {
                words.addAll(typed.subList(n, n + 2));
            } else if (typed.get(n).matches(NAME + "=.*")) {
                words.add(typed.get(n));
            }
        }
        return words;
    }
}
