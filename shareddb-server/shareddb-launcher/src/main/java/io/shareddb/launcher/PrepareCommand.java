package io.shareddb.launcher;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.NodeConfig.LoggingConfig;
import io.shareddb.node.training.TrainingCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code shareddb prepare} command, which the start script uses. It starts and stops a temporary cluster, so that
 * the engine is unpacked and the JVM can record the classes that a node loads.
 */
@Command(
        name = "prepare",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Runs two temporary nodes, so that the start script can record the loaded classes.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:a node did not start", "3:an engine is missing"})
final class PrepareCommand implements Callable<Integer> {

    @Option(
            names = "--engine",
            paramLabel = "FAMILY",
            split = ",",
            description = "The engine families to run, one after the other. Default: mysql.")
    private List<String> families = List.of("");

    @Option(
            names = "--engine-binary",
            paramLabel = "PATH",
            description = "The engine program to run. Default: the one that comes with Shared DB.")
    private Optional<Path> engineBinary = Optional.empty();

    private final Distribution distribution;

    PrepareCommand(Distribution distribution) {
        this.distribution = distribution;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (engineBinary.isEmpty()) {
            families.forEach(this::requireEngine);
        }
        Path directory = Files.createTempDirectory("shareddb-prepare");
        try {
            LoggingSetup.apply(new LoggingConfig(Optional.of(directory.resolve("operator.log")), "INFO", false));
            for (String name : families) {
                EngineProvider family = Preflight.findFamily(name);
                try (TrainingCluster cluster = new TrainingCluster(family)) {
                    cluster.run(directory.resolve(family.name()), engineSettings(family));
                    var unused = new NodeProbe().fetchCluster(cluster.adminUrl());
                }
            }
            return ExitCodes.OK;
        } catch (TimeoutException e) {
            throw new CommandException(ExitCodes.FAILED, e);
        } finally {
            Folders.delete(directory);
        }
    }

    /** Fails before any node starts, so that {@code up} can report a missing engine without delay. */
    private void requireEngine(String family) {
        Map<Setting, String> settings =
                Map.of(Setting.ENGINE_FAMILY, Preflight.findFamily(family).name(), Setting.DB_INIT_PASS, "unused");
        distribution.defaultEngine(NodeConfig.read(Map.of(), settings).engine());
    }

    private Map<Setting, String> engineSettings(EngineProvider family) {
        return engineBinary
                .map(path -> Map.of(Setting.ENGINE_BINARY, path.toAbsolutePath().toString()))
                .or(() -> distribution.engineJar(family).map(jar -> Map.of(Setting.ENGINE_JAR, jar.toString())))
                .orElse(Map.of());
    }
}
