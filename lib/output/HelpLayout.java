package output;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_PARAMETER_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The order and headings of every command's help. A command's footer holds its examples. */
public final class HelpLayout {
    /** The options that override a safety check or give up data. */
    private static final Set<String> DANGEROUS =
            Set.of(
                    "--accept-foreign-store",
                    "--accept-skew",
                    "--deleted-cluster",
                    "--discard-survivors",
                    "--into-live-quorum");

    /** The global options of the commands that write a report, in display order. */
    private static final List<String> GLOBAL =
            List.of(
                    "--region",
                    "--profile",
                    "--endpoint-url",
                    "--kops-version",
                    "--iam-policy",
                    "--output",
                    "--report",
                    "--quiet",
                    "--verbose",
                    "--debug",
                    "--help",
                    "--version");

    private static final String SEE_ALSO_KEY = "seeAlso";
    private static final String SEE_ALSO =
            "%nSee docs/report.md for the JSON report and docs/codes.md for the codes.%n";

    private static final String EXAMPLE = "  ./jbang ";

    private HelpLayout() {}

    /** Applies the layout to the command, and returns the command. */
    public static CommandLine installIn(CommandLine command) {
        command.getCommandSpec()
                .usageMessage()
                .abbreviateSynopsis(true)
                .footerHeading("%nExamples:%n")
                .parameterListHeading("%nArguments:%n")
                .exitCodeListHeading("%nExit codes:%n");
        command.getHelpSectionMap().put(SECTION_KEY_OPTION_LIST, HelpLayout::options);
        command.getHelpSectionMap().put(SECTION_KEY_FOOTER, HelpLayout::footer);
        command.getHelpSectionMap()
                .put(
                        SEE_ALSO_KEY,
                        help -> hasReport(help.commandSpec()) ? help.createHeading(SEE_ALSO) : "");
        return command.setHelpSectionKeys(
                List.of(
                        SECTION_KEY_SYNOPSIS_HEADING,
                        SECTION_KEY_SYNOPSIS,
                        SECTION_KEY_DESCRIPTION,
                        SECTION_KEY_FOOTER_HEADING,
                        SECTION_KEY_FOOTER,
                        SECTION_KEY_PARAMETER_LIST_HEADING,
                        SECTION_KEY_PARAMETER_LIST,
                        SECTION_KEY_OPTION_LIST,
                        SECTION_KEY_EXIT_CODE_LIST_HEADING,
                        SECTION_KEY_EXIT_CODE_LIST,
                        SEE_ALSO_KEY));
    }

    /** Unlike picocli's footer, it does not wrap the examples, so that they can be pasted. */
    private static String footer(Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        StringBuilder footer = new StringBuilder();
        for (String line : usage.footer()) {
            if (line.startsWith(EXAMPLE)) {
                footer.append(line).append(System.lineSeparator());
            } else {
                Help.join(help.ansi(), usage.width(), false, new String[] {line}, footer);
            }
        }
        return footer.toString();
    }

    private static boolean hasReport(CommandSpec command) {
        return command.findOption("--report") != null;
    }

    /** The visible options of a command, grouped as in its help and in the command reference. */
    public record Options(
            List<OptionSpec> own, List<OptionSpec> dangerous, List<OptionSpec> global) {
        public static Options of(CommandSpec command) {
            List<String> names = hasReport(command) ? GLOBAL : List.of("--help", "--version");
            List<OptionSpec> global =
                    names.stream().map(command::findOption).filter(Objects::nonNull).toList();
            List<OptionSpec> own = new ArrayList<>(command.options());
            own.removeIf(OptionSpec::hidden);
            List<OptionSpec> dangerous =
                    own.stream()
                            .filter(option -> DANGEROUS.contains(option.longestName()))
                            .toList();
            own.removeAll(global);
            own.removeAll(dangerous);
            return new Options(own, dangerous, global);
        }
    }

    private static String options(Help help) {
        Options options = Options.of(help.commandSpec());
        return section(help, "Options", options.own)
                + section(help, "Dangerous options", options.dangerous)
                + section(help, "Global options", options.global);
    }

    private static String section(Help help, String heading, List<OptionSpec> options) {
        if (options.isEmpty()) {
            return "";
        }
        return help.createHeading("%n" + heading + ":%n")
                + help.optionListExcludingGroups(
                        options, help.createDefaultLayout(), null, help.parameterLabelRenderer());
    }
}
