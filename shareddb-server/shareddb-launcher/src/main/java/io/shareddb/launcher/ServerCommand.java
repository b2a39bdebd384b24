package io.shareddb.launcher;

import io.netty.util.NetUtil;
import io.shareddb.api.admin.backup.archive.RebuildException;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.repair.RestartRequiredException;
import io.shareddb.engine.NoEngineException;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.ExitCodes.Help;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.FluxHost;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Ports;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile.DirectoryInUseException;
import io.shareddb.node.runtime.InitialDataException;
import io.shareddb.node.runtime.NodeRuntime;
import java.io.IOException;
import java.io.OutputStream;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code shareddb server} command, which runs one node in this process. */
@Command(
        name = "server",
        description = {
            "Run one node.",
            "The node reads its settings from options, environment variables and CONFIG_FILE, in"
                    + " that order of precedence. The option --data-dir, for example, is the variable"
                    + " DATA_DIR. Secrets such as DB_INIT_PASS and CLUSTER_SECRET have no option, because"
                    + " every user of the machine can see a command line.",
            "On SIGTERM or Ctrl-C, the node lets clients finish, hands over leadership, stops its"
                    + " managed engine and exits with code 0."
        },
        exitCodeList = {Help.OK, Help.USAGE, Help.CANNOT_START, Help.NODE_FAILED})
final class ServerCommand implements Callable<Integer> {
    static final String STOP_WITH_STANDARD_INPUT = "--stop-with-standard-input";

    private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(100);

    @Option(
            names = STOP_WITH_STANDARD_INPUT,
            description = "Stop gracefully when standard input closes, for example because the parent process exited.")
    private boolean stopWithStandardInput;

    @Spec
    private CommandSpec spec;

    private final Distribution distribution;

    ServerCommand(Distribution distribution) {
        this.distribution = distribution;
    }

    @Override
    public Integer call() {
        return serve(SettingOptions.specifiedValues(spec.commandLine().getParseResult()), stopWithStandardInput);
    }

    /** Runs the node with the settings of the command line, and returns the exit code. */
    int serve(Map<Setting, String> options, boolean stopWithInput) {
        shortenDnsCache();
        LoggingSetup.suppressDebugMessages();
        NodeConfig given = readConfig(options);
        LoggingSetup.applyInBackground(given.logging());
        try {
            return serve(given, options, stopWithInput);
        } finally {
            LoggingSetup.close(); // An error message must be the end of the output.
        }
    }

    private int serve(NodeConfig given, Map<Setting, String> options, boolean stopWithInput) {
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        RecentLog recentLog = LoggingSetup.keepRecentMessages(given.logging(), new NodeLayout(given.dataDirectory()));
        NodeConfig config = withDetectedSettings(given, options, log);
        CompletableFuture<Void> stopRequested = new CompletableFuture<>();
        CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        Thread hook = new Thread(
                () -> {
                    boolean signalled = !exitCode.isDone();
                    stopRequested.complete(null);
                    int code = exitCode.join();
                    LoggingSetup.close();
                    if (signalled) {
                        // The JVM would exit with code 143, which Docker, Kubernetes and systemd treat as a failure.
                        Runtime.getRuntime().halt(code);
                    }
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        if (stopWithInput) {
            stopWhenStandardInputCloses(stopRequested);
        }
        try {
            while (true) {
                Throwable failure = run(config, recentLog, stopRequested).orElse(null);
                if (failure == null) {
                    exitCode.complete(ExitCodes.OK);
                    return ExitCodes.OK;
                }
                if (failure instanceof RebuildException) {
                    log.error("{}", failure.getMessage()); // The log may be a file that the terminal does not show.
                }
                if (failure instanceof InitialDataException || failure instanceof RebuildException) {
                    throw new CommandException(ExitCodes.NODE_FAILED, failure);
                }
                if (failure instanceof NoEngineException) {
                    throw new CommandException(ExitCodes.CANNOT_START, failure);
                }
                if (!(failure instanceof RestartRequiredException)) {
                    log.error("{} failed", config.nodeName(), failure);
                    return ExitCodes.NODE_FAILED;
                }
                log.warn("{} is restarting: {}", config.nodeName(), failure.getMessage());
            }
        } catch (DirectoryInUseException e) {
            throw new CommandException(ExitCodes.CANNOT_START, "DATA_DIR: " + e.getMessage());
        } catch (IOException e) {
            throw new CommandException(ExitCodes.CANNOT_START, FailureText.of(e));
        } finally {
            exitCode.complete(ExitCodes.NODE_FAILED);
        }
    }

    /**
     * Runs a node until it fails or a stop is requested.
     *
     * @return the cause of the failure, or empty if a stop was requested
     */
    private static Optional<Throwable> run(
            NodeConfig config, RecentLog recentLog, CompletableFuture<Void> stopRequested) throws IOException {
        try (NodeRuntime node = NodeRuntime.start(config, role -> {})) {
            recentLog.open();
            node.onChange(newConfig -> LoggingSetup.setLevel(newConfig.logging()));
            CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
            var unusedStopCallback = stopRequested.thenAccept(stop -> outcome.complete(Optional.empty()));
            var unusedFailureCallback = node.failure().thenAccept(cause -> outcome.complete(Optional.of(cause)));
            while (!outcome.isDone() && !node.isReady()) {
                LockSupport.parkNanos(READY_POLL_INTERVAL.toNanos());
            }
            if (!outcome.isDone()) {
                LoggerFactory.getLogger(ServerCommand.class).info(readyMessage(config));
            }
            return outcome.join();
        }
    }

    /**
     * Shortens the JVM's DNS cache. This method must run before the first lookup. A restarted pod or container keeps
     * its name but gets a new address, which the default cache would hide from its peers for 30 seconds.
     */
    private static void shortenDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static String readyMessage(NodeConfig config) {
        Ports ports = config.ports();
        boolean https = config.access().tls().adminRequired() && !ports.isLoopback();
        return String.format(
                Locale.ROOT,
                "%s is ready. Connect with: %s. Web UI: %s://%s/",
                config.nodeName(),
                config.engineProvider()
                        .clientCommand(
                                ports.advertiseHost(),
                                ports.advertisedClient(),
                                config.access().user(),
                                Optional.empty()),
                https ? "https" : "http",
                NetUtil.toSocketAddressString(ports.advertiseHost(), ports.admin()));
    }

    private NodeConfig withDetectedSettings(NodeConfig given, Map<Setting, String> options, Logger log) {
        Map<Setting, String> detected = new HashMap<>(options);
        FluxHost.currentAddress(given).ifPresent(address -> detected.put(Setting.FLUX_NODE_HOST_IP, address));
        try {
            if (!given.settings().isSet(Setting.ENGINE_FAMILY)) {
                given.familyToRebuild(log::warn).ifPresent(family -> detected.put(Setting.ENGINE_FAMILY, family));
            }
        } catch (RebuildException e) { // A node that finds a cluster needs no archive.
            log.warn("REBUILD_FROM does not show the engine family: {}", e.getMessage());
        }
        return withSizedCache(detected.equals(options) ? given : readConfig(detected), detected, log);
    }

    /** Derives the cache size of a managed engine from the available memory, unless the user has set it. */
    private NodeConfig withSizedCache(NodeConfig config, Map<Setting, String> options, Logger log) {
        if (config.settings().isSet(Setting.ENGINE_MEMORY)
                || config.engine().external().isPresent()
                || config.cluster().kind() == NodeKind.WITNESS) {
            return config;
        }
        long available = MemoryBudget.systemLimit();
        long size = MemoryBudget.sizeLiveCache(
                available, config.engineProvider().cacheShare(), config.engine().memoryMegabytes());
        log.info("the engine's cache gets {} MiB of {} MiB; ENGINE_MEMORY sets another size", size, available);
        Map<Setting, String> sized = new HashMap<>(options);
        sized.put(Setting.ENGINE_MEMORY, size + "MiB");
        return readConfig(sized);
    }

    private NodeConfig readConfig(Map<Setting, String> options) {
        NodeConfig config = NodeConfig.read(System.getenv(), options);
        return config.engine().jar().isPresent()
                ? config
                : config.withEngineJar(distribution.engineJar(config.engineProvider()));
    }

    private static void stopWhenStandardInputCloses(CompletableFuture<Void> stopRequested) {
        DaemonThreads.start("standard-input", () -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // Treat a broken pipe as the end of the input.
            }
            stopRequested.complete(null);
        });
    }
}
