package command;

import cluster.CommandWords;

import output.Launcher;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import report.TerminalText;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command line as the user typed it, with corrections to mistyped names. */
public final class Invocation {
    /** Each of them takes one value. */
    private static final String SAFETY_OPTION = "--(keep-[a-z]+|max-[a-z-]+|lock|kms-key)";

    /** Profiles and files are often named after the cluster, and are not corrected with it. */
    private static final String NOT_OF_CLUSTER = "--((to-)?profile|report|page|metrics)";

    /** Our names for the options of kops. */
    private static final Map<String, String> OF_KOPS =
            Map.of("--state", "--state-store", "--name", "--cluster");

    private final CommandSpec spec;
    private final String[] arguments;
    private final Map<String, String> env;
    private final Map<String, String> corrections = new HashMap<>();

    Invocation(CommandSpec spec, String[] arguments, Map<String, String> env) {
        this.spec = spec;
        this.arguments = arguments.clone();
        this.env = env;
    }

    /** Sets up the parser for these words, and returns them without surrounding spaces. */
    public static String[] prepare(CommandLine parser, String... typed) {
        Map<String, OptionSpec> options = parser.getCommandSpec().optionsMap();
        String[] words = typed.clone();
        boolean isPath = false;
        for (int n = 0; n < words.length; n++) {
            OptionSpec option = options.get(nameOf(words[n]).strip());
            isPath = option == null ? isPath : takesPath(option);
            if (!isPath) {
                words[n] = words[n].strip().replaceFirst("^(--[a-z-]+=)\\s+", "$1");
            }
        }
        parser.setCaseInsensitiveEnumValuesAllowed(true);
        parser.setAllowOptionsAsOptionParameters(areValuesUnambiguous(options, words));
        return words;
    }

    /** Every other value has a form. The spaces of a path are part of its name. */
    private static boolean takesPath(OptionSpec option) {
        boolean hasForm = option.converters().length > 0 || option.typeInfo().isEnum();
        return option.arity().max() > 0 && !hasForm;
    }

    /**
     * picocli rejects a value that looks like an option, even in --member=-h. That check is needed
     * only if a value may have been forgotten, or an option takes several words.
     */
    private static boolean areValuesUnambiguous(Map<String, OptionSpec> options, String[] words) {
        for (int n = 0; n + 1 < words.length; n++) {
            OptionSpec option = options.get(nameOf(words[n]));
            int most = option == null ? 0 : option.arity().max();
            boolean lacksValue = options.containsKey(words[n]) && words[n + 1].startsWith("-");
            if (most > 1 || most == 1 && lacksValue) {
                return false;
            }
        }
        return Stream.of(words).anyMatch(word -> word.contains("=-"));
    }

    private static String nameOf(String word) {
        return word.split("=", 2)[0];
    }

    public Map<String, String> env() {
        return env;
    }

    List<String> arguments() {
        return List.of(arguments);
    }

    /** This command, started the way the user started it. */
    String command() {
        return Launcher.of(env).command(spec.name());
    }

    /** The given options and their values. Positional parameters have the empty name. */
    public Map<String, List<String>> given() {
        CommandLine.ParseResult parsed = spec.commandLine().getParseResult();
        Map<String, List<String>> given = new TreeMap<>();
        parsed.matchedOptions()
                .forEach(option -> given.put(option.longestName(), texts(option.getValue())));
        parsed.matchedPositionals()
                .forEach(parameter -> given.put("", texts(parameter.getValue())));
        given.values().removeIf(List.of("false")::equals);
        return given;
    }

    public boolean has(String option) {
        return given().containsKey(option);
    }

    /** The typed options that protect snapshots. A command that prints itself must keep them. */
    public List<String> safetyOptions() {
        List<String> words = new ArrayList<>();
        for (int n = 0; n < arguments.length; n++) {
            if (arguments[n].matches(SAFETY_OPTION)) {
                words.addAll(List.of(arguments[n], arguments[n + 1]));
            } else if (arguments[n].matches(SAFETY_OPTION + "=.*")) {
                words.add(arguments[n]);
            }
        }
        return words;
    }

    /** Whether the command has this option, and the command line does not use it. */
    boolean omits(String option) {
        return spec.findOption(option) != null && !has(option);
    }

    private List<String> texts(Object value) {
        return (value instanceof Collection<?> all ? all.stream() : Stream.of(value))
                .map(String::valueOf)
                .map(text -> corrections.getOrDefault(text, text))
                .toList();
    }

    /** Corrects a typed name, so that commands printed from now on use the right one. */
    public void replace(String typed, String name) {
        corrections.put(typed, name);
        // The parser may have taken the name from a list, and changed its case.
        Pattern value = Pattern.compile("(?i)(?<![^=,\\s])" + Pattern.quote(typed) + "(?![^,\\s])");
        String option = "";
        for (int n = 0; n < arguments.length; n++) {
            option = arguments[n].startsWith("-") ? nameOf(arguments[n]) : option;
            if (!option.matches(NOT_OF_CLUSTER)) {
                arguments[n] =
                        value.matcher(arguments[n]).replaceAll(Matcher.quoteReplacement(name));
            }
        }
    }

    /** The arguments without these options and their values. */
    List<String> without(List<String> options) {
        List<String> words = new ArrayList<>();
        for (int n = 0; n < arguments.length; n++) {
            String name = nameOf(arguments[n]);
            if (!options.contains(name)) {
                words.add(arguments[n]);
            } else if (name.equals(arguments[n]) && takesValue(name)) {
                n++;
            }
        }
        return words;
    }

    private boolean takesValue(String option) {
        return spec.findOption(option) != null && spec.findOption(option).arity().max() > 0;
    }

    /** The command that only plans, if --dry-run was typed although planning is the default. */
    Optional<String> insteadOfDryRun() {
        String typed = String.join(" ", arguments);
        // An export to a directory has no plan.
        boolean plans =
                spec.findOption("--yes") != null
                        && (spec.findOption("--export") == null
                                || typed.matches(".*--export[ =]s3://.*"));
        if (!plans || without(List.of("--dry-run")).size() == arguments.length) {
            return Optional.empty();
        }
        List<String> words = without(List.of("--dry-run", "--yes", "--plan"));
        boolean hasPassword =
                words.stream().anyMatch(word -> !TerminalText.withoutPassword(word).equals(word));
        return Optional.of(again(hasPassword ? List.of("--help") : words));
    }

    /** The option that was probably meant, if the parser did not know one. */
    Optional<String> insteadOfUnknownOption(ParameterException wrong) {
        if (!(wrong instanceof UnmatchedArgumentException unmatched
                && unmatched.isUnknownOption())) {
            return Optional.empty();
        }
        String unknown = nameOf(unmatched.getUnmatched().getFirst());
        return Optional.ofNullable(OF_KOPS.get(unknown))
                .filter(spec.optionsMap()::containsKey)
                .or(() -> new Names(spec.optionsMap().keySet()).nearly(unknown))
                .filter(option -> option.startsWith("--"));
    }

    /** This command with other arguments. */
    String again(List<String> words) {
        return (command() + " " + CommandWords.quoted(words)).strip();
    }
}
