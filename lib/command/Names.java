package command;

import cluster.CommandWords;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The names that there are, beside one that was typed. */
public final class Names {
    private static final int SHOWN = 5;

    private final List<String> known;

    public Names(Collection<String> known) {
        this.known = known.stream().distinct().toList();
    }

    /**
     * The name that is meant for certain: this one, or the only one that differs in capitals alone.
     */
    public String meant(String typed) {
        List<String> alike = known.stream().filter(typed::equalsIgnoreCase).toList();
        return known.contains(typed) || alike.size() != 1 ? typed : alike.get(0);
    }

    public boolean contain(String name) {
        return known.contains(name);
    }

    public List<String> all() {
        return known;
    }

    /** Those that are most like the typed one come first. */
    public List<String> nearest(String typed) {
        return known.stream()
                .sorted(Comparator.comparingInt(name -> distance(typed, name)))
                .limit(SHOWN)
                .toList();
    }

    /**
     * The one that was probably meant, if there is one alone. Names with other numbers are other
     * names: k8s-2 is no slip of the fingers for k8s-1.
     */
    public Optional<String> nearly(String typed) {
        int slips = (typed.length() + 2) / 3;
        List<String> alike =
                known.stream()
                        .filter(name -> digits(name).equals(digits(typed)))
                        .filter(name -> distance(typed, name) <= slips)
                        .sorted(Comparator.comparingInt(name -> distance(typed, name)))
                        .toList();
        boolean isClear =
                alike.size() == 1
                        || alike.size() > 1
                                && distance(typed, alike.get(0)) < distance(typed, alike.get(1));
        return isClear ? Optional.of(alike.get(0)) : Optional.empty();
    }

    private static String digits(String name) {
        return name.replaceAll("\\D", "");
    }

    /** The same as a part of a sentence; "none" where there is no name. */
    public String nearestInWords(String typed) {
        String more = known.size() > SHOWN ? " and " + (known.size() - SHOWN) + " more" : "";
        return known.isEmpty()
                ? "none"
                : nearest(typed).stream()
                                .map(CommandWords::quoted)
                                .collect(Collectors.joining(", "))
                        + more;
    }

    /** How many characters must be added, left out or replaced (Levenshtein). */
    private static int distance(String one, String other) {
        String from = one.toLowerCase(Locale.ROOT);
        String to = other.toLowerCase(Locale.ROOT);
        int[] row = new int[to.length() + 1];
        for (int n = 0; n < row.length; n++) {
            row[n] = n;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }
}
