package io.shareddb.testing;

import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails the run at its end if a test was skipped that {@code allowed-skips.properties} does not list. */
public final class SkipCheck implements BeforeAllCallback {
    /** Registers the check with the root context, which JUnit closes after the last test. */
    @Override
    public void beforeAll(ExtensionContext context) {
        AutoCloseable check = SkipCheck::failOnSkips;
        context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).computeIfAbsent(SkipCheck.class, key -> check);
    }

    private static void failOnSkips() {
        List<String> skips = SkipListener.takeSkips();
        if (!skips.isEmpty()) {
            throw new AssertionError(
                    "Tests were skipped that allowed-skips.properties does not list:\n" + String.join("\n", skips));
        }
    }
}
