package command;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** No option takes a duration or a number with which the arithmetic could overflow. */
class AbsurdValuesTest {
    private static final List<String> NUMBERS = List.of("2147483648", "9".repeat(30), "1e99");
    private static final Map<Class<?>, List<String>> ABSURD =
            Map.of(
                    Duration.class,
                    List.of("999999999d", "999999999h", "P999999999W", "999999.99w", "-1d"),
                    int.class,
                    NUMBERS,
                    Integer.class,
                    NUMBERS);

    @ParameterizedTest
    @MethodSource("command.HelpExamplesTest#scripts")
    void they_are_usage_errors(String script) throws Exception {
        Constructor<?> command =
                Stream.of(Class.forName(script).getDeclaredConstructors())
                        .min(Comparator.comparing(Constructor::getParameterCount))
                        .orElseThrow();
        command.setAccessible(true);
        CommandLine line =
                new CommandLine(command.newInstance(new Object[command.getParameterCount()]));
        for (OptionSpec option : line.getCommandSpec().options()) {
            for (String value : ABSURD.getOrDefault(option.auxiliaryTypes()[0], List.of())) {
                String word = option.longestName() + "=" + value;
                assertThrows(ParameterException.class, () -> line.parseArgs(word), word);
            }
        }
    }
}
