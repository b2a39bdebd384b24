package io.shareddb.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Records disabled tests, failed assumptions and parameterised tests without invocations. A listener cannot fail a
 * run, so {@link SkipCheck} reports the records. Thread-safe.
 */
public final class SkipListener implements TestExecutionListener {
    private static final List<String> skips = new ArrayList<>(); // Guarded by itself.

    private final Properties allowed = new Properties();
    private final Set<String> parents = ConcurrentHashMap.newKeySet();

    /** Reads {@code allowed-skips.properties}. */
    public SkipListener() {
        try (InputStream list = SkipListener.class.getResourceAsStream("/allowed-skips.properties")) {
            allowed.load(list);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns and clears the recorded skips that are not allowed. */
    static List<String> takeSkips() {
        synchronized (skips) {
            List<String> taken = List.copyOf(skips);
            skips.clear();
            return taken;
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        test.getParentId().ifPresent(parents::add);
        record(test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        test.getParentId().ifPresent(parents::add);
        boolean hasChildren = parents.remove(test.getUniqueId());
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            record(test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
        } else if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL
                && !test.isTest()
                && !hasChildren
                && test.getSource().isPresent()) {
            record(test, "no invocations");
        }
    }

    private void record(TestIdentifier test, String reason) {
        String name = name(test);
        if (allowed.getProperty(name, "").isBlank()) {
            synchronized (skips) {
                skips.add(name + ": " + reason);
            }
        }
    }

    private static String name(TestIdentifier test) {
        Object source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getJavaClass().getSimpleName() + "." + method.getMethodName();
        }
        return source instanceof ClassSource type ? type.getJavaClass().getSimpleName() : test.getUniqueId();
    }
}
