package report;

import java.util.Locale;

/** How good something is. Neither a terminal nor a page shows this by colour alone. */
public enum Tone {
    GOOD("32"),
    DOUBTFUL("33"),
    BAD("31"),
    PLAIN("");

    private final String colour;

    Tone(String colour) {
        this.colour = colour;
    }

    /** The number that a terminal knows the colour by; empty for none. */
    String colour() {
        return colour;
    }

    public String cssClass() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Tone of(Outcome outcome) {
        return switch (outcome.exitCode()) {
            case 0 -> GOOD;
            case 21, 130 -> DOUBTFUL;
            default -> BAD;
        };
    }

    public static Tone of(Problem.Severity severity) {
        return switch (severity) {
            case ERROR -> BAD;
            case WARNING -> DOUBTFUL;
            case NOTE -> PLAIN;
        };
    }
}
