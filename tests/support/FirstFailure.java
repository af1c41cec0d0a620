package support;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.io.PrintStream;
import java.util.List;

/**
 * Runs tests until one fails, for {@code tests/bench/mutants}. Maven would take longer to start
 * than most of them take to run.
 *
 * <p>The arguments are test classes, then {@code --}, then the words that select their tests. The
 * last line is {@code failed NAME} or {@code passed COUNT}.
 */
public final class FirstFailure implements TestExecutionListener {
    private final PrintStream out = System.out;
    private int passed;

    public static void main(String[] args) {
        List<String> all = List.of(args);
        List<String> classes = all.subList(0, all.indexOf("--"));
        List<String> words = all.subList(classes.size() + 1, all.size());
        PostDiscoveryFilter wanted = test -> FilterResult.includedIf(matches(test, words));
        FirstFailure listener = new FirstFailure();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        classes.stream()
                                                .map(DiscoverySelectors::selectClass)
                                                .toList())
                                .filters(wanted)
                                .build(),
                        listener);
        listener.exit("passed " + listener.passed);
    }

    private static boolean matches(TestDescriptor test, List<String> words) {
        return test.getSource().orElse(null) instanceof MethodSource method
                && words.stream().anyMatch(name(method)::contains);
    }

    private static String name(MethodSource method) {
        return method.getClassName() + "." + method.getMethodName();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            boolean isMethod = test.getSource().orElse(null) instanceof MethodSource;
            exit(
                    "failed "
                            + (isMethod
                                    ? name((MethodSource) test.getSource().get())
                                    : test.getDisplayName()));
        }
        if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
            passed++;
        }
    }

    private void exit(String line) {
        out.println("\n" + line);
        System.exit(0);
    }
}
