package corral;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs one test class or some of its methods: {@code TestRunner results.tsv CLASS [METHOD ...]}. The file gets a line when a test starts and
 * when it ends: status, test and first line of the failure, with tabs between them.
 */
public final class TestRunner implements TestExecutionListener {
    private final Path results;

    private TestRunner(Path results) {
        this.results = results;
    }

    public static void main(String[] args) throws Exception {
        Class<?> type = Class.forName(args[1], false, TestRunner.class.getClassLoader());
        List<String> methods = Arrays.asList(args).subList(2, args.length);
        List<DiscoverySelector> selectors = new ArrayList<>();
        if (methods.isEmpty()) selectors.add(DiscoverySelectors.selectClass(type));
        for (Method method : type.getMethods()) {
            if (methods.contains(method.getName()) && !method.isBridge()) {
                selectors.add(DiscoverySelectors.selectMethod(type, method));
            }
        }
        LauncherFactory.create().execute(
                LauncherDiscoveryRequestBuilder.request().selectors(selectors).build(), new TestRunner(Path.of(args[0])));
        // Ends threads that a test has left running, too.
        System.exit(0);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) write("started", test, "");
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        write("skipped", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Status ended = result.getStatus();
        if (!test.isTest() && ended == Status.SUCCESSFUL) return;
        result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(System.out));
        String status = ended == Status.SUCCESSFUL ? "passed" : ended == Status.ABORTED ? "skipped" : "failed";
        write(status, test, result.getThrowable().map(Throwable::toString).orElse(""));
    }

    /** The method; a repeated or parameterized test also has the number of the invocation: {@code testX#2}. */
    private static String nameOf(TestIdentifier test) {
        String method = test.getSource()
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getMethodName())
                .orElse("(class)");
        return method + UniqueId.parse(test.getUniqueId()).getSegments().stream()
                .filter(segment -> segment.getType().endsWith("invocation"))
                .map(UniqueId.Segment::getValue)
                .collect(Collectors.joining());
    }

    private synchronized void write(String status, TestIdentifier test, String remark) {
        String line = String.join("\t", status, nameOf(test), remark.replaceAll("\\s+", " ")) + "\n";
        try {
            Files.writeString(results, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
