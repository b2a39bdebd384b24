package io.shareddb.server.copies;

import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends a family's awkward database through each {@link Route}. A copy is exact, or the route refuses an {@link
 * Obstacle} by name and is exact after the remedy. The cells of a family share one cluster.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag(Tags.COPIES)
abstract class CopyMatrix {
    private final CopyFamily family;
    private @Nullable ClusterRoutes shared;

    CopyMatrix(CopyFamily family) {
        this.family = family;
    }

    /** Returns the routes that match the regular expression in the property {@code shareddb.routes}. */
    Stream<Route> selectedRoutes() {
        return family.routes().stream()
                .sorted()
                .filter(route -> route.name().matches(System.getProperty("shareddb.routes", ".*")));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("selectedRoutes")
    void copyIsExactOrRefused(Route route, @TempDir Path directory) throws Exception {
        Cell cell = new Cell(route, family.obstacles(route));
        if (route == Route.IMPORT || route == Route.UPGRADE) {
            stopCluster();
            family.move(cell, directory);
        } else {
            try {
                if (shared == null) {
                    shared = new ClusterRoutes(family);
                    shared.start();
                }
                shared.run(cell);
            } catch (Exception | AssertionError e) {
                stopCluster(); // The next cell must not inherit an unknown state.
                throw e;
            }
        }
        cell.assertExact();
    }

    @AfterAll
    void stopCluster() throws IOException {
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }
}
