package io.shareddb.launcher;

import io.shareddb.api.admin.backup.archive.RecoveryCheck;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RecoveryPlan.Fork;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.recovery.Recovery;
import io.shareddb.cluster.recovery.RecoveryException;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.ExitCodes.Help;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.launcher.terminal.TextTable;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.WriteOrder;
import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.node.layout.FormatFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import io.shareddb.node.layout.PidFile.DirectoryInUseException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
                    + " Other nodes join with empty data directories. See docs/how-to/recover-from-quorum-loss.md."
        },
        exitCodeList = {Help.OK, Help.USAGE, Help.CANNOT_START, Help.REFUSED})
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

    @Option(
            names = "--discard-unapplied",
            description =
                    "Continue with the data of a halted follower, and lose every transaction that it could not apply."
                            + " See docs/how-to/recover-from-halted-followers.md.")
    private boolean discardUnapplied;

    @Option(names = "--ignore-archive", description = "Give up any newer commits that BACKUP_TARGET has.")
    private boolean ignoreArchive;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoggingSetup.suppressDebugMessages();
        Map<Setting, String> flags =
                SettingOptions.specifiedValues(spec.commandLine().getParseResult());
        flags.putIfAbsent(Setting.CLUSTER_SIZE, "1"); // This makes PEERS optional; the members are already known.
        flags.putIfAbsent(Setting.LOG_LEVEL, "ERROR");
        RemainingNodes otherNodes;
        Optional<NodeConfig> settings = Optional.empty();
        List<Path> dataDirectories = new ArrayList<>(directories);
        try {
            NodeConfig config = readConfig(System.getenv(), flags, directories);
            LoggingSetup.apply(config.logging());
            settings = Optional.of(config);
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
            return recover(locked.survivors, remaining, settings);
        } catch (RecoveryException | StateException e) {
            throw new CommandException(ExitCodes.REFUSED, e);
        } catch (DirectoryInUseException e) {
            throw new CommandException(
                    ExitCodes.REFUSED, e.getMessage() + ". Stop that node first. Nothing was changed.");
        } catch (IOException | EngineException e) {
            throw new CommandException(ExitCodes.CANNOT_START, FailureText.of(e));
        }
    }

    private static List<? extends PositionCodec> families() {
        return EngineProvider.all().stream()
                .flatMap(provider -> provider.families().stream())
                .toList();
    }

    private static void checkArchive(Recovery recovery, Optional<NodeConfig> settings)
            throws IOException, InterruptedException {
        RecoveryCheck archive = new RecoveryCheck(
                settings.flatMap(config -> config.backups().target()),
                settings.map(config -> config.backups().codec()).orElseGet(() -> new BackupCodec("", "")),
                families());
        Survivor chosen = recovery.chosen();
        Fork kept = archive.target().isEmpty() ? chosen.fork() : keptState(chosen, settings.orElseThrow());
        archive.findObstacle(recovery.plan().former(), kept, chosen.store()).ifPresent(obstacle -> {
            throw new RecoveryException(obstacle + " Nothing was changed.");
        });
    }

    /** Asks the engine of a replica set's member, because that engine can be behind or ahead of its node's log. */
    private static Fork keptState(Survivor survivor, NodeConfig config) throws IOException, InterruptedException {
        NodeLayout layout =
                new NodeLayout(Path.of(survivor.location()).toAbsolutePath().normalize());
        for (EngineProvider provider : EngineProvider.all()) {
            if (ReplicaCopy.read(survivor.store()).isPresent() && provider.holdsReplica(layout.data())) {
                UserPrincipal owner = Files.getOwner(layout.data());
                if ("root".equals(System.getProperty("user.name"))
                        && !owner.getName().equals("root")) {
                    throw new RecoveryException(
                            "The engine would create files as root. Run the command as " + owner + ".");
                }
                WriteOrder lastWrite = provider.lastReplicaWrite(config.engine(), layout.directory());
                return new Fork(survivor.lastPosition(), null, 0, lastWrite);
            }
        }
        return survivor.fork();
    }

    private int recover(List<Survivor> survivors, RemainingNodes remaining, Optional<NodeConfig> settings)
            throws IOException, InterruptedException {
        Terminal terminal = Terminal.of(spec);
        remaining.probeAll(survivors);
        Report report = new Report(survivors, remaining);
        terminal.print(report.describeMembers());
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String successor = UUID.randomUUID().toString();
        Recovery recovery = discardUnapplied
                ? Recovery.ofHaltedEngine(survivors, remaining.runningVoters(), successor, now)
                : Recovery.of(survivors, remaining.runningVoters(), successor, now);
        if (recovery.resumes()) {
            terminal.print(
                    "Resuming the unfinished recovery of " + recovery.plan().at() + ".");
        } else {
            remaining.checkNoneIsAhead(recovery.chosen());
            terminal.print(report.describePlan(recovery));
            if (!ignoreArchive && !discardUnapplied) {
                checkArchive(recovery, settings);
            }
            Optional<String> uncertainty = withoutAsking ? Optional.empty() : remaining.describeUncertainty();
            if (!confirmed) {
                terminal.print(
                        System.lineSeparator() + "Nothing was changed. To recover, repeat the command with --yes."
                                + uncertainty
                                        .map(reason -> " The command refuses --yes while " + reason)
                                        .orElse(""));
                return ExitCodes.OK;
            }
            if (uncertainty.isPresent()) {
                throw new RecoveryException(uncertainty.get() + " Nothing was changed.");
            }
        }
        recovery.apply();
        LoggerFactory.getLogger(RecoverCommand.class).info("recovered: {}", recovery.plan());
        terminal.print(report.describeResult(recovery));
        return ExitCodes.OK;
    }

    /**
     * Reads the settings for contacting the other nodes. If the settings are incomplete, adds the password,
     * cluster name and cluster secret that are stored in the survivors' directories or their parent directory.
     *
     * @param directories the survivors' directories, as specified by the user
     * @throws ConfigException if the settings are insufficient
     */
    private static NodeConfig readConfig(
            Map<String, String> environment, Map<Setting, String> flags, List<Path> directories) {
        Map<Setting, String> extendedFlags = new EnumMap<>(flags);
        directories.forEach(directory -> addStoredSettings(directory, extendedFlags));
        removeIfOverridden(extendedFlags, Setting.DB_INIT_PASS_FILE, environment, Setting.DB_INIT_PASS);
        removeIfOverridden(extendedFlags, Setting.CLUSTER_SECRET_FILE, environment, Setting.CLUSTER_SECRET);
        try {
            NodeConfig explicitConfig = NodeConfig.read(environment, flags);
            return explicitConfig.trust().secret().isPresent()
                    ? explicitConfig
                    : NodeConfig.read(environment, extendedFlags);
        } catch (ConfigException originalFailure) {
            try {
                return NodeConfig.read(environment, extendedFlags);
            } catch (ConfigException retryFailure) {
                throw retryFailure.problems().size()
                                < originalFailure.problems().size()
                        ? retryFailure
                        : originalFailure;
            }
        }
    }

    /**
     * Removes {@code fileSetting} if the environment sets {@code valueSetting}. An explicit value takes precedence
     * over a discovered file.
     */
    private static void removeIfOverridden(
            Map<Setting, String> settings, Setting fileSetting, Map<String, String> environment, Setting valueSetting) {
        if (environment.keySet().stream()
                .anyMatch(name -> Setting.ofVariable(name).equals(Optional.of(valueSetting)))) {
            settings.remove(fileSetting);
        }
    }

    private static void addStoredSettings(Path directory, Map<Setting, String> settings) {
        Optional<Path> password = PasswordFile.findForNode(directory);
        if (password.isPresent() && Files.isDirectory(directory)) {
            settings.putIfAbsent(Setting.DB_INIT_PASS_FILE, password.get().toString());
            // Nodes authenticate each other with keys derived from the cluster's name and secret.
            clusterName(directory).ifPresent(name -> settings.putIfAbsent(Setting.CLUSTER_NAME, name));
        }
        ClusterSecretFile.find(directory)
                .or(() -> password.flatMap(file -> ClusterSecretFile.find(file.resolveSibling(""))))
                .ifPresent(file -> settings.putIfAbsent(Setting.CLUSTER_SECRET_FILE, file.toString()));
    }

    private static Optional<String> clusterName(Path directory) {
        try {
            return LocalNode.lastMembership(new FileStateStore(directory)).map(Membership::clusterName);
        } catch (StateException e) { // The error is reported later, when the directory is opened.
            return Optional.empty();
        }
    }

    /** Holds the locks on the survivors' directories, in the same way as a running node. */
    private static final class LockedSurvivors implements AutoCloseable {
        private final Deque<Closeable> openResources = new ArrayDeque<>();
        private final List<Survivor> survivors = new ArrayList<>();

        void add(Path dataDirectory) throws IOException {
            NodeLayout layout = new NodeLayout(dataDirectory.toAbsolutePath().normalize());
            if (!Files.isDirectory(layout.log())) {
                throw new RecoveryException(
                        dataDirectory + " is not the data directory of a node, because it lacks " + layout.log());
            }
            var _ = FormatFile.read(layout); // Refuses another format.
            openResources.push(PidFile.acquire(layout.operatorPid())::close);
            layout.prepareVolumes(); // Refuses a folder whose disk is missing.
            if (ReplicaCopy.read(new FileStateStore(layout.directory())).isPresent()
                    && EngineProvider.all().stream().noneMatch(provider -> provider.holdsReplica(layout.data()))) {
                throw new RecoveryException(layout.data() + " holds no database (use another survivor, or a backup)");
            }
            Survivor survivor = Survivor.open(
                    dataDirectory.toString(),
                    new FileStateStore(layout.directory()),
                    layout.log(),
                    layout.history(),
                    families());
            openResources.push(survivor::close);
            survivors.add(survivor);
        }

        @Override
        public void close() throws IOException {
            while (!openResources.isEmpty()) {
                openResources.pop().close();
            }
        }
    }

    /** Formats the output of {@code cluster recover}. Not thread-safe. */
    private static final class Report {
        private static final String NEWLINE = System.lineSeparator();

        private final List<Survivor> survivors;
        private final RemainingNodes remaining;

        Report(List<Survivor> survivors, RemainingNodes remaining) {
            this.survivors = survivors;
            this.remaining = remaining;
        }

        /** Returns a table of all members and their states. */
        String describeMembers() {
            TextTable table =
                    new TextTable("NODE", "ID", "VOTER", "LAST ENTRY", "SEQ", "COMMITTED", "APPLIED", "STATE");
            Map<NodeId, Member> membersById = new TreeMap<>();
            for (Survivor survivor : survivors) {
                survivor.knownMembers().forEach(member -> membersById.put(member.id(), member));
                Members members = survivor.members();
                table.addRow(
                        name(survivor.id(), membersById),
                        survivor.id().value(),
                        members.isVoter(survivor.id()) ? "yes" : "no",
                        survivor.lastPosition().index() + " of term "
                                + survivor.lastPosition().term(),
                        String.valueOf(survivor.lastSeq()),
                        ">= " + survivor.committedSeq(),
                        "at next start",
                        "stopped, in " + survivor.location());
            }
            Members members = survivors.get(0).members();
            remaining.results().forEach((id, result) -> {
                NodeStatus status = result.status();
                table.addRow(
                        name(id, membersById),
                        id.value(),
                        members.isVoter(id) ? "yes" : "no",
                        "-",
                        "-",
                        status == null ? "-" : String.valueOf(status.committedSeq()),
                        status == null ? "-" : String.valueOf(status.appliedSeq()),
                        status == null
                                ? (result.mayBeRunning() ? "unknown: " : "unreachable: ") + result.problem()
                                : "running: " + status.state() + " " + status.reason());
            });
            String cluster = survivors.get(0).membership().clusterName() + " ("
                    + survivors.get(0).membership().clusterId() + ")";
            String contactNote = remaining.notContactedReason().isEmpty()
                    ? ""
                    : NEWLINE + "The other nodes were not contacted: " + remaining.notContactedReason();
            return "Cluster " + cluster + NEWLINE + NEWLINE + table.render() + contactNote;
        }

        private static String name(NodeId id, Map<NodeId, Member> membersById) {
            Member member = membersById.get(id);
            return member == null ? "?" : member.name();
        }

        private static List<String> describeKeptEngine(Survivor chosen, long seq) {
            return List.of(
                    "",
                    "Kept:   The data of " + chosen.id() + ", up to transaction " + seq + ".",
                    "LOST:   Transactions " + (seq + 1) + " to " + chosen.lastSeq()
                            + ", although their clients were told that they had committed,",
                    "        and any later ones that only the other nodes stored.",
                    "        The transaction history, which starts again at 1.");
        }

        private List<String> describeKeptLog(Survivor chosen) {
            int voters = chosen.members().voters().size();
            List<String> lines = new ArrayList<>();
            lines.add("");
            lines.add("Chosen: " + chosen.id() + (survivors.size() == 1 ? "" : ", which has the most recent Raft log")
                    + ". The cluster continues from its transaction " + chosen.lastSeq() + ".");
            long unconfirmed = chosen.lastSeq() - chosen.committedSeq();
            if (unconfirmed > 0) {
                lines.add("Kept:   Transactions " + (chosen.committedSeq() + 1) + " to " + chosen.lastSeq()
                        + " are not known to be committed. The recovery commits them,");
                lines.add("        although their clients may not have received a confirmation.");
            } else if (unconfirmed < 0) {
                lines.add("LOST:   Transactions " + (chosen.lastSeq() + 1) + " to " + chosen.committedSeq()
                        + " were committed, but are missing from this Raft log, possibly after a power failure.");
            } else {
                lines.add("Kept:   All transactions in this Raft log are known to be committed.");
            }
            lines.add("Lost:   Any transaction that only the lost nodes stored. A commit needed "
                    + (voters == 2 ? 2 : (voters + 1) / 2)
                    + " of the " + voters + " voters.");
            lines.add("        The number of such transactions is unknown. Compare the data with your"
                    + " application's records.");
            return lines;
        }

        /** Describes the plan and the possible data loss. */
        String describePlan(Recovery recovery) {
            Long lastApplied = recovery.plan().discardsAfter();
            List<String> lines = new ArrayList<>(
                    lastApplied == null
                            ? describeKeptLog(recovery.chosen())
                            : describeKeptEngine(recovery.chosen(), lastApplied));
            lines.add("Voters: " + recovery.plan().voters() + ", in a cluster with a new ID.");
            lines.add(
                    "Gone:   " + recovery.lostMembers() + ". These nodes can rejoin only with empty data directories.");
            lines.add("        Do not start a majority of them with their old data where they cannot reach"
                    + " the new cluster,");
            lines.add("        because they would continue as the old cluster.");
            remaining.results().forEach((id, result) -> {
                if (result.status() != null) {
                    lines.add("        " + id
                            + " is running. After the recovery, stop it, empty its data directory and start it.");
                }
            });
            return String.join(NEWLINE, lines);
        }

        /** Describes the result and the next steps. */
        String describeResult(Recovery recovery) {
            return NEWLINE + "Done: " + recovery.plan().voters() + " now form the cluster "
                    + recovery.plan().successor() + ", which replaces "
                    + recovery.plan().former() + "." + NEWLINE + "Next: Start the recovered "
                    + (survivors.size() == 1 ? "node" : "nodes") + " as usual, and check 'shareddb status'."
                    + (recovery.plan().fork() == null
                            ? " Then start the other nodes one at a time, with empty data directories."
                            : " The other replicas follow by themselves.");
        }
    }
}
