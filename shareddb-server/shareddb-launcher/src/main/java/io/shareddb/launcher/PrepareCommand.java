package io.shareddb.launcher;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.SharedDbNodeBuilder;
import io.shareddb.node.config.NodeConfig.LoggingConfig;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code shareddb prepare} command, which the start script uses. It starts and stops a temporary node, so that the
 * engine is unpacked and the JVM can record the classes that a node loads.
 */
@Command(
        name = "prepare",
        hidden = true,
        mixinStandardHelpOptions = true,
        description =
                "Starts a node in a temporary directory and stops it; the start script records the loaded classes.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:the node did not start"})
final class PrepareCommand implements Callable<Integer> {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--engine-binary",
            paramLabel = "PATH",
            description = "mariadbd or mysqld to run. Default: the one that comes with Shared DB.")
    private Optional<Path> engineBinary = Optional.empty();

    private final Distribution distribution;

    PrepareCommand(Distribution distribution) {
        this.distribution = distribution;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("shareddb-prepare");
        try {
            LoggingSetup.apply(new LoggingConfig(Optional.of(directory.resolve("operator.log")), "INFO", false));
            List<Integer> ports = threeFreePorts();
            SharedDbNodeBuilder builder = SharedDbNode.builder()
                    .dataDirectory(directory)
                    .password("prepare")
                    .ports(ports.get(0), ports.get(1), ports.get(2));
            engineBinary.ifPresent(path ->
                    builder.set(Setting.ENGINE_BINARY, path.toAbsolutePath().toString()));
            if (engineBinary.isEmpty()) {
                distribution
                        .engineJar(EngineProvider.find(""))
                        .ifPresent(jar -> builder.set(Setting.ENGINE_JAR, jar.toString()));
            }
            try (SharedDbNode node = builder.start()) {
                node.awaitReady(READY_TIMEOUT);
                var unused = new NodeProbe().fetchCluster("http://127.0.0.1:" + ports.get(1));
            }
            return ExitCodes.OK;
        } catch (TimeoutException e) {
            throw new CommandException(ExitCodes.FAILED, e);
        } finally {
            Folders.delete(directory);
        }
    }

    private static List<Integer> threeFreePorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket first = new ServerSocket(0, 1, loopback);
                ServerSocket second = new ServerSocket(0, 1, loopback);
                ServerSocket third = new ServerSocket(0, 1, loopback)) {
            return List.of(first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
        }
    }
}
