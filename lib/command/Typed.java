package command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

import report.TerminalText;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What people type and paste, as they mean it. Terminals, chats and web pages add characters that
 * nobody sees, and turn quotes and hyphens into others.
 */
public final class Typed {
    /**
     * The converter of an option, where only the kind of the value tells what is meant: a cluster
     * may stand in a URL.
     */
    public interface Form {
        /** The values that are meant; none where the text is not understood. */
        List<String> meant(String typed);
    }

    private static final String UNSEEN = "[\\s\\p{Z}\\p{Cc}\\p{Cf}]";
    private static final Pattern ENDS =
            Pattern.compile("^" + UNSEEN + "+|[,;\\s\\p{Z}\\p{Cc}\\p{Cf}]+$");
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern HYPHENS = Pattern.compile("[\\u2010-\\u2015\\u2212]");
    private static final Pattern BETWEEN = Pattern.compile("[,;\\s\\p{Z}\\p{Cc}\\p{Cf}]+");
    private static final Pattern QUOTES = Pattern.compile("[\"'`\u2018-\u201f\u00ab\u00bb]");

    /** What opens, and all that may close it. */
    private static final List<String> PAIRS =
            List.of(
                    "\"\"",
                    "''",
                    "``",
                    "[]",
                    "<>",
                    "()",
                    "\u201c\u201d",
                    "\u201e\u201c\u201d",
                    "\u201d\u201d",
                    "\u2018\u2019",
                    "\u201a\u2018\u2019",
                    "\u2019\u2019",
                    "\u00ab\u00bb",
                    "\u00bb\u00ab");

    private Typed() {}

    /** Without blanks of every kind, paired quotes and a final comma around the text. */
    public static String bare(String typed) {
        String bare = typed;
        String before;
        do {
            before = bare;
            bare = unquoted(ENDS.matcher(bare).replaceAll(""));
        } while (!bare.equals(before));
        return bare;
    }

    private static String unquoted(String text) {
        if (text.length() < 2) {
            return text;
        }
        String inside = text.substring(1, text.length() - 1);
        char first = text.charAt(0);
        char last = text.charAt(text.length() - 1);
        for (String pair : PAIRS) {
            boolean isPair = pair.charAt(0) == first && pair.indexOf(last, 1) > 0;
            if (isPair && inside.indexOf(first) < 0 && inside.indexOf(last) < 0) {
                return inside;
            }
        }
        return text;
    }

    /**
     * What is meant by a text that has a strict form. A text that has the form is never changed.
     *
     * @param fits whether a text has the form
     */
    private static Optional<String> fitting(String typed, Predicate<String> fits) {
        String bare = bare(typed);
        String plain = INVISIBLE.matcher(HYPHENS.matcher(bare).replaceAll("-")).replaceAll("");
        String unquoted = QUOTES.matcher(plain).replaceAll("");
        String ended = unquoted.replaceFirst("\\.+$", "");
        String number = ended.replaceFirst("^\\+?0*(?=\\d+$)", "");
        String small = ended.toLowerCase(Locale.ROOT);
        return Stream.of(typed, bare, plain, unquoted, ended, number, small)
                .filter(fits)
                .findFirst();
    }

    /** The same for a form that is wider than what is meant, which is its first group. */
    public static List<String> allFitting(String typed, Pattern form) {
        return allFitting(typed, form.asMatchPredicate()).stream()
                .map(text -> form.matcher(text).replaceFirst("$1"))
                .toList();
    }

    /** The same, where several values may stand in one text. Empty unless each of them fits. */
    public static List<String> allFitting(String typed, Predicate<String> fits) {
        Optional<String> one = fitting(typed, fits);
        if (one.isPresent()) {
            return List.of(one.get());
        }
        List<String> all =
                Stream.of(BETWEEN.split(bare(typed)))
                        .filter(part -> !part.isEmpty())
                        .map(part -> fitting(part, fits).orElse(""))
                        .toList();
        return all.contains("") ? List.of() : all;
    }

    /** Whether the converter takes the text. */
    public static boolean fits(ITypeConverter<?> converter, String text) {
        try {
            converter.convert(text);
            return true;
        } catch (Exception wrong) { // what the interface declares; the parser says what is wrong
            return false;
        }
    }

    /**
     * The words of a command line as they are meant. Everything behind sees only these: the parser,
     * the report, policies, and the command lines that are printed.
     */
    public static final class Words {
        /** A word such as --etcd=main. Pasted from a page, one word may hold the value too. */
        private static final Pattern OPTION =
                Pattern.compile(
                        "(?s)[-\u2010-\u2015\u2212]{1,3}([A-Za-z][A-Za-z-]*)(?:(=|[\\s\\p{Z}]+)(.*))?");

        /** Our names for the options of kops. */
        private static final Map<String, String> OF_KOPS =
                Map.of("--state", "--state-store", "--name", "--cluster");

        private final CommandSpec spec;
        private final List<String> meant = new ArrayList<>();

        private Words(CommandSpec spec) {
            this.spec = spec;
        }

        public static String[] meant(CommandSpec spec, String... typed) {
            Words words = new Words(spec);
            words.read(List.of(typed));
            spec.parser().allowOptionsAsOptionParameters(words.areValuesUnambiguous());
            return words.meant.toArray(String[]::new);
        }

        /**
         * picocli rejects a value that looks like an option, even in --member=-h. That check is
         * needed only if a value may have been forgotten, or an option takes a list.
         */
        private boolean areValuesUnambiguous() {
            for (int n = 0; n + 1 < meant.size(); n++) {
                OptionSpec option = spec.optionsMap().get(meant.get(n).split("=", 2)[0]);
                int most = option == null ? 0 : option.arity().max();
                boolean lacksValue = isOption(meant.get(n)) && meant.get(n + 1).startsWith("-");
                if (most > 1 || most == 1 && lacksValue) {
                    return false;
                }
            }
            return meant.stream().anyMatch(word -> word.contains("=-"));
        }

        private void read(List<String> typed) {
            boolean isOfOption = false;
            for (int n = 0; n < typed.size(); n++) {
                String word = typed.get(n);
                if (word.equals("--")) {
                    meant.addAll(typed.subList(n, typed.size()));
                    return;
                }
                Matcher form =
                        OPTION.matcher(OPTION.matcher(word).matches() ? word : Typed.bare(word));
                OptionSpec option = form.matches() ? named(form.group(1)) : null;
                if (option == null) {
                    meant.addAll(isOfOption ? List.of(word) : parameters(word));
                    continue;
                }
                String name = spec.optionsMap().containsKey(word) ? word : option.longestName();
                int most = option.arity().max();
                isOfOption = most > 1; // files: their names are taken as they are
                if (form.group(3) != null) {
                    add(option, name, form.group(3), form.group(2).equals("="));
                } else if (most == 1 && n + 1 < typed.size() && !isOption(typed.get(n + 1))) {
                    add(option, name, typed.get(++n), false);
                } else {
                    meant.add(name);
                }
            }
        }

        private boolean isOption(String word) {
            return spec.optionsMap().containsKey(word);
        }

        private OptionSpec named(String name) {
            return Stream.of("--" + name, "-" + name, "--" + name.toLowerCase(Locale.ROOT))
                    .filter(this::isOption)
                    .map(spec.optionsMap()::get)
                    .findFirst()
                    .orElse(null);
        }

        private void add(OptionSpec option, String name, String typed, boolean isOneWord) {
            List<String> values = values(option, typed);
            boolean isTooMany = values.size() > 1 && !option.isMultiValue();
            for (String value : isTooMany ? List.of(typed) : values) {
                meant.addAll(isOneWord ? List.of(name + "=" + value) : List.of(name, value));
            }
        }

        private List<String> parameters(String typed) {
            return spec.positionalParameters().isEmpty()
                    ? List.of(typed)
                    : values(spec.positionalParameters().get(0), typed);
        }

        private static List<String> values(ArgSpec of, String typed) {
            List<String> values;
            if (of.converters().length == 0) {
                List<String> known =
                        of.typeInfo().isEnum() ? of.typeInfo().getEnumConstantNames() : List.of();
                values = Typed.allFitting(typed, known::contains);
            } else if (of.converters()[0] instanceof Typed.Form form) {
                values = form.meant(typed);
            } else {
                values = Typed.allFitting(typed, text -> Typed.fits(of.converters()[0], text));
            }
            return values.isEmpty() ? List.of(typed) : values;
        }

        /**
         * What a command line that was refused probably meant: its misspelt words, spelt right.
         * Empty where nothing is near enough.
         */
        static Optional<List<String>> respelt(ParameterException wrong, List<String> typed) {
            CommandSpec spec = wrong.getCommandLine().getCommandSpec();
            List<String> meant = new ArrayList<>();
            for (String word : typed) {
                String name = word.replaceFirst("(?s)=.*", "");
                boolean isUnknown = name.startsWith("--") && !spec.optionsMap().containsKey(name);
                Optional<String> near = isUnknown ? option(spec, name) : value(wrong, word);
                if (isUnknown && near.isEmpty()
                        || !TerminalText.withoutPassword(word).equals(word)) {
                    return Optional.empty();
                }
                meant.add(
                        near.map(right -> word.replace(isUnknown ? name : wrong.getValue(), right))
                                .orElse(word));
            }
            if (meant.equals(typed)) {
                return Optional.empty();
            }
            // A guess can reverse the meaning, as with --min-age and --max-age, so it only plans.
            if (meant.stream().anyMatch(word -> !typed.contains(word) && !word.equals("--yes"))) {
                meant.removeIf("--yes"::equals);
            }
            return Optional.of(meant);
        }

        private static Optional<String> option(CommandSpec spec, String unknown) {
            return Optional.ofNullable(OF_KOPS.get(unknown))
                    .filter(spec.optionsMap()::containsKey)
                    .or(() -> new Names(spec.optionsMap().keySet()).nearly(unknown));
        }

        /** A value of an option that takes only some words. */
        private static Optional<String> value(ParameterException wrong, String word) {
            ArgSpec option = wrong.getArgSpec();
            String value = wrong.getValue();
            if (option == null
                    || value == null
                    || !option.typeInfo().isEnum()
                    || !(word.equals(value) || word.endsWith("=" + value))) {
                return Optional.empty();
            }
            return new Names(option.typeInfo().getEnumConstantNames()).nearly(value);
        }
    }
}
