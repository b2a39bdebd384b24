package io.shareddb.server.endtoend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Runs {@code shareddb prepare} once before the integration tests, which creates the class data sharing (CDS)
 * cache. The cache halves the startup time of each operator.
 */
public final class ClassCache implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (System.getProperty("shareddb.launcher") == null) {
            return; // Unit tests run before the launcher is packaged.
        }
        try {
            Launcher.start(Path.of("target", "prepare.out"), Map.of(), List.of("prepare"))
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
