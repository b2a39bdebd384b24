package io.shareddb.server.endtoend;

import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Runs {@code shareddb prepare} for the families of the selected integration tests, which creates the class data
 * sharing (CDS) cache. The cache halves the startup time of each operator. The tests of {@code mvn verify} start too
 * few operators to repay it.
 */
public final class ClassCache implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (System.getProperty("shareddb.launcher") == null) {
            return; // Unit tests run before the launcher is packaged.
        }
        plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .filter(test -> test.getSource().orElse(null) instanceof MethodSource)
                .filter(test -> !hasTag(test, Tags.SMOKE) || hasTag(test, Tags.SLOW))
                .map(ClassCache::familyOf)
                .distinct()
                .forEach(ClassCache::prepare);
    }

    private static String familyOf(TestIdentifier test) {
        return Stream.of(Tags.POSTGRESQL, Tags.MONGODB)
                .filter(family -> hasTag(test, family))
                .findFirst()
                .orElse("mysql");
    }

    private static boolean hasTag(TestIdentifier test, String tag) {
        return test.getTags().contains(TestTag.create(tag));
    }

    private static void prepare(String family) {
        try {
            Launcher.start(Path.of("target", "prepare.out"), Map.of(), List.of("prepare", "--engine", family))
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
