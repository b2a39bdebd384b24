package io.shareddb.launcher;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.recovery.Recovery;
import io.shareddb.cluster.recovery.RecoveryException;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.IoErrors;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import io.shareddb.node.layout.PidFile.DirectoryInUseException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code shareddb cluster recover} command, which recovers a cluster that has permanently lost its quorum. */
@Command(
        name = "recover",
        description = {
            "Recover a cluster that has permanently lost its quorum.",
            "Stop a surviving node, and run this command on its machine with the same settings. The"
                    + " command accepts the options, variables and CONFIG_FILE of 'shareddb server'. For a"
                    + " directory of 'shareddb up', it finds the password and the cluster secret itself.",
            "The command contacts the other nodes, and shows its plan and the transactions that may"
                    + " be lost. It changes nothing without --yes.",
            "After the recovery, the survivors form a new cluster, which refuses the lost nodes."
                    + " Other nodes join with empty data directories. See" + " docs/how-to/recover-from-quorum-loss.md."
        },
        exitCodeList = {ExitCodes.Help.OK, ExitCodes.Help.USAGE, ExitCodes.Help.CANNOT_START, ExitCodes.Help.REFUSED})
final class RecoverCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            paramLabel = "DIRECTORY",
            description = "The data directory of each surviving voter on this machine. Default: DATA_DIR.")
    private List<Path> directories = List.of();

    @Option(names = "--yes", description = "Carry out the recovery.")
    private boolean confirmed;

    @Option(
            names = "--without-asking",
            description = "With --yes, recover even if the command cannot check whether the other nodes are"
                    + " running. If a majority of them is running, two separate clusters result.")
    private boolean withoutAsking;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Map<Setting, String> flags =
                SettingOptions.specifiedValues(spec.commandLine().getParseResult());
        flags.putIfAbsent(Setting.CLUSTER_SIZE, "1"); // This makes PEERS optional; the members are already known.
        flags.putIfAbsent(Setting.LOG_LEVEL, "ERROR");
        RemainingNodes otherNodes;
        List<Path> dataDirectories = new ArrayList<>(directories);
        try {
            NodeConfig config = RecoverySettings.read(System.getenv(), flags, directories);
            LoggingSetup.apply(config.logging());
            otherNodes = RemainingNodes.of(config);
            if (dataDirectories.isEmpty()) {
                dataDirectories.add(config.dataDirectory());
            }
        } catch (ConfigException e) {
            if (dataDirectories.isEmpty()) {
                throw e;
            }
            otherNodes = RemainingNodes.notContacted(String.join("; ", e.problems()));
        }
        try (LockedSurvivors locked = new LockedSurvivors();
                RemainingNodes remaining = otherNodes) {
            for (Path dataDirectory : dataDirectories) {
                locked.add(dataDirectory);
            }
            return recover(locked.survivors, remaining);
        } catch (RecoveryException | StateException e) {
            throw new CommandException(ExitCodes.REFUSED, String.valueOf(e.getMessage()));
        } catch (DirectoryInUseException e) {
            throw new CommandException(
                    ExitCodes.REFUSED, e.getMessage() + ". Stop that node first. Nothing was changed.");
        } catch (IOException e) {
            throw new CommandException(ExitCodes.CANNOT_START, IoErrors.describe(e));
        }
    }

    private int recover(List<Survivor> survivors, RemainingNodes remaining) throws IOException {
        Terminal terminal = Terminal.of(spec);
        remaining.probeAll(survivors);
        RecoveryReport report = new RecoveryReport(survivors, remaining);
        terminal.print(report.describeMembers());
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Recovery recovery = Recovery.of(
                survivors, remaining.runningVoters(), UUID.randomUUID().toString(), now);
        if (recovery.resumes()) {
            terminal.print(
                    "Resuming the unfinished recovery of " + recovery.plan().at() + ".");
        } else {
            remaining.checkNoneIsAhead(recovery.chosen());
            terminal.print(report.describePlan(recovery));
            Optional<String> uncertainty = withoutAsking ? Optional.empty() : remaining.describeUncertainty();
            if (!confirmed) {
                terminal.print(
                        System.lineSeparator() + "Nothing was changed. To recover, repeat the command with --yes."
                                + uncertainty
                                        .map(reason -> " The command refuses --yes while " + reason)
                                        .orElse(""));
                return ExitCodes.OK;
            }
            uncertainty.ifPresent(why -> {
                throw new RecoveryException(why + " Nothing was changed.");
            });
        }
        recovery.apply();
        LoggerFactory.getLogger(RecoverCommand.class).info("recovered: {}", recovery.plan());
        terminal.print(report.describeResult(recovery));
        return ExitCodes.OK;
    }

    /** Holds the locks on the survivors' directories, in the same way as a running node. */
    private static final class LockedSurvivors implements AutoCloseable {
        private final Deque<Closeable> open = new ArrayDeque<>();
        private final List<Survivor> survivors = new ArrayList<>();

        void add(Path dataDirectory) throws IOException {
            NodeLayout layout = new NodeLayout(dataDirectory.toAbsolutePath().normalize());
            if (!Files.isDirectory(layout.log())) {
                throw new RecoveryException(
                        dataDirectory + " is not the data directory of a node, because it lacks " + layout.log());
            }
            open.push(PidFile.acquire(layout.operatorPid())::close);
            Survivor survivor = Survivor.open(
                    dataDirectory.toString(),
                    new FileStateStore(layout.directory()),
                    layout.log(),
                    layout.archive(),
                    EngineProvider.all().stream()
                            .flatMap(provider -> provider.families().stream())
                            .toList());
            open.push(survivor::close);
            survivors.add(survivor);
        }

        @Override
        public void close() throws IOException {
            while (!open.isEmpty()) {
                open.pop().close();
            }
        }
    }
}
