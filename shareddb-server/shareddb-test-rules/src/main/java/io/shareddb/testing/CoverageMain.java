package io.shareddb.testing;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The entry point of the launcher that {@code .ci/coverage} instruments. JaCoCo writes its data only at an orderly
 * exit, but the tests kill their operators. This class therefore also saves the data while the launcher runs.
 */
public final class CoverageMain {
    /** A process that is killed loses the coverage of this period. */
    private static final long PERIOD_MILLIS = 200;

    private final Object agent;
    private final Method getExecutionData;
    private final Path file;

    private CoverageMain() throws ReflectiveOperationException, IOException {
        agent = Class.forName("org.jacoco.agent.rt.RT").getMethod("getAgent").invoke(null);
        getExecutionData = Class.forName("org.jacoco.agent.rt.IAgent").getMethod("getExecutionData", boolean.class);
        Properties settings = new Properties();
        try (InputStream in = CoverageMain.class.getResourceAsStream("/jacoco-agent.properties")) {
            settings.load(in);
        }
        file = Path.of(settings.getProperty("destfile")).resolveSibling(UUID.randomUUID() + ".exec");
    }

    /** Runs the launcher with {@code arguments}. */
    public static void main(String[] arguments) throws ReflectiveOperationException, IOException {
        System.setProperty("jacoco-agent.output", "none"); // A kill during JaCoCo's own write would damage its file.
        Class.forName("io.shareddb.node.config.Setting"); // The first instrumented class starts JaCoCo.
        CoverageMain coverage = new CoverageMain();
        Runtime.getRuntime().addShutdownHook(new Thread(coverage::save));
        var _ = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(coverage::save, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        Class.forName("io.shareddb.launcher.Main")
                .getMethod("main", String[].class)
                .invoke(null, (Object) arguments);
    }

    private synchronized void save() {
        try {
            Path partial = Files.write(Path.of(file + ".partial"), (byte[]) getExecutionData.invoke(agent, false));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | ReflectiveOperationException e) {
            System.err.println("cannot save the coverage in " + file + ": " + e);
        }
    }
}
