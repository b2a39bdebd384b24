package io.shareddb.launcher;

import io.shareddb.launcher.ClusterPlan.NodePlan;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.NodeConfig.LoggingConfig;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code shareddb prepare} command, which writes the {@link ClassCache} of an installation that its users cannot
 * modify. It runs two temporary nodes, because a single node neither replicates nor forwards statements.
 */
@Command(
        name = "prepare",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Run two temporary nodes, and cache their classes so that later starts are faster.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {ExitCodes.Help.OK, ExitCodes.Help.CANNOT_START, ExitCodes.Help.NOT_READY})
final class PrepareCommand implements Callable<Integer> {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

    @Option(names = "--engine", paramLabel = "FAMILY", description = "The engine family. Default: mysql.")
    private String familyName = "";

    @Option(
            names = "--engine-binary",
            paramLabel = "PATH",
            description = "The engine program to run. Default: the one that comes with Shared DB.")
    private Optional<Path> engineBinary = Optional.empty();

    @Spec
    private CommandSpec spec;

    private final Distribution distribution;

    PrepareCommand(Distribution distribution) {
        this.distribution = distribution;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoggingSetup.apply(new LoggingConfig(Optional.empty(), "ERROR", false));
        String family = Preflight.findFamily(familyName).name();
        ClassCache classes = ClassCache.open(distribution, family);
        if (!classes.isWritable()) {
            throw new IOException("cannot write " + distribution.classCache() + "; run this command as its owner");
        }
        if (classes.isRecording()) {
            Map<Setting, String> settings = new EnumMap<>(Map.of(Setting.ENGINE_FAMILY, family));
            engineBinary.ifPresent(path ->
                    settings.put(Setting.ENGINE_BINARY, path.toAbsolutePath().toString()));
            Path directory = Files.createTempDirectory("shareddb-prepare");
            ClusterSecretFile.findOrCreate(directory);
            run(new ClusterPlan(directory, planNodes(directory), settings), classes);
            Folders.delete(directory); // After a failure, the error refers to the logs in this directory.
        }
        return ExitCodes.OK;
    }

    private void run(ClusterPlan plan, ClassCache classes) throws IOException, InterruptedException {
        String password = PasswordFile.generate();
        distribution.defaultEngine(
                NodeConfig.read(Map.of(), plan.settings(plan.nodes().get(0), password))
                        .engine());
        Terminal terminal = Terminal.of(spec);
        NodeProbe probe = new NodeProbe();
        Supervisor supervisor = new Supervisor(
                plan.nodes().stream()
                        .map(node -> new OperatorProcess(node, plan.settings(node, password), distribution, classes))
                        .toList(),
                terminal,
                probe);
        try {
            supervisor.start();
            new UpCommand.StartProgress(plan.nodes(), probe, terminal).await(supervisor, READY_TIMEOUT);
            classes.update(plan.nodes(), /* niceness= */ 0);
        } finally {
            supervisor.stop();
        }
    }

    private static List<NodePlan> planNodes(Path directory) throws IOException {
        List<NodePlan> nodes = new ArrayList<>();
        try (Closer sockets = new Closer()) {
            for (String name : List.of("node1", "node2")) {
                NodeLayout layout = new NodeLayout(directory.resolve(name));
                nodes.add(new NodePlan(name, layout, reservePort(sockets), reservePort(sockets), reservePort(sockets)));
            }
        }
        return nodes;
    }

    private static int reservePort(Closer sockets) throws IOException {
        return sockets.register("port", new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
                .getLocalPort();
    }
}
