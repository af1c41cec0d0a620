package cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Writes the options whose values are names that others chose. A name that begins with a hyphen
 * would be parsed as an option, unless it is joined to its own: {@code --member=-h}.
 */
public final class NameOptions {
    private static final Set<String> OPTIONS =
            Set.of("--cluster", "--etcd", "--member", "--profile", "--to-profile", "--token");

    private NameOptions() {}

    public static List<String> joined(List<String> words) {
        List<String> joined = new ArrayList<>();
        for (String word : words) {
            int last = joined.size() - 1;
            if (word.startsWith("-") && last >= 0 && OPTIONS.contains(joined.get(last))) {
                joined.set(last, joined.get(last) + "=" + word);
            } else {
                joined.add(word);
            }
        }
        return joined;
    }

    /** The options that name a member, for a hint. */
    public static String ofMember(String etcd, String member) {
        List<String> words = joined(List.of("--etcd", etcd, "--member", member));
        return String.join(" ", words.stream().map(ShellWord::of).toList());
    }
}
