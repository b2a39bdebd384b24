package io.shareddb.server.launcher;

import io.netty.util.NetUtil;
import io.shareddb.cluster.repair.LogReplacedException;
import io.shareddb.server.InitialDataException;
import io.shareddb.server.SharedDbNode;
import io.shareddb.server.config.NodeConfig;
import io.shareddb.server.config.Ports;
import io.shareddb.server.launcher.terminal.CommandException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.layout.DirectoryInUseException;
import java.io.IOException;
import java.security.Security;
import java.time.Duration;
import java.util.Locale;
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

/** {@code shareddb server}: one node in this process. */
@Command(
        name = "server",
        mixinStandardHelpOptions = true,
        description = {
            "Runs one node.",
            "It is set up by the environment; each variable is also an option and a key in CONFIG_FILE.",
            "Stops in order on SIGTERM: clients are let finish, an ended leadership is handed over, the engine is shut down.",
            "DB_INIT_PASS and CLUSTER_SECRET have no option, because every user of the machine could read it."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "2:wrong settings; all of them are named",
            "3:cannot start: a port is in use, DATA_DIR cannot be written or is in use",
            "5:the node failed: its log's disk, its engine, its cluster refused it",
            "0:stopped gracefully by SIGTERM or Ctrl-C"
        })
final class ServerCommand implements Callable<Integer> {
    static final String STOP_WITH_STANDARD_INPUT = "--stop-with-standard-input";

    private static final Duration POLL_READY = Duration.ofMillis(100);

    @Option(
            names = STOP_WITH_STANDARD_INPUT,
            description = "Stop in order when standard input ends: with the process that holds its other end.")
    private boolean stopWithStandardInput;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        shortenDnsCache();
        NodeConfig config = config();
        LoggingSetup.apply(config.logging());
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        CompletableFuture<Void> ending = new CompletableFuture<>();
        CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        Thread hook = new Thread(
                () -> {
                    boolean signalled = !exitCode.isDone();
                    ending.complete(null);
                    int code = exitCode.join();
                    LoggingSetup.close();
                    if (signalled) {
                        // The JVM would exit with 143, which Docker, Kubernetes and systemd take for a failure.
                        Runtime.getRuntime().halt(code);
                    }
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        if (stopWithStandardInput) {
            StandardInputWatch.start(() -> ending.complete(null));
        }
        try {
            while (true) {
                Optional<Throwable> failure = run(config, ending);
                if (failure.isEmpty()) {
                    exitCode.complete(ExitCodes.OK);
                    return ExitCodes.OK;
                }
                if (failure.get() instanceof InitialDataException) {
                    throw new CommandException(
                            ExitCodes.NODE_FAILED, String.valueOf(failure.get().getMessage()));
                }
                if (!(failure.get() instanceof LogReplacedException)) {
                    log.error("{} failed", config.nodeName(), failure.get());
                    return ExitCodes.NODE_FAILED;
                }
                log.warn("{} starts again: {}", config.nodeName(), failure.get().getMessage());
            }
        } catch (DirectoryInUseException e) {
            throw new CommandException(ExitCodes.CANNOT_START, "DATA_DIR: " + e.getMessage());
        } catch (IOException e) {
            throw new CommandException(ExitCodes.CANNOT_START, String.valueOf(e.getMessage()));
        } finally {
            exitCode.complete(ExitCodes.NODE_FAILED);
        }
    }

    /** Runs a node until it fails or is to stop. @return why it failed; empty: it was to stop */
    private static Optional<Throwable> run(NodeConfig config, CompletableFuture<Void> ending) throws IOException {
        try (SharedDbNode node = SharedDbNode.start(config)) {
            node.onChange(now -> LoggingSetup.setLevel(now.logging()));
            CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
            var unused = ending.thenAccept(stop -> end.complete(Optional.empty()));
            var unusedToo = node.failure().thenAccept(cause -> end.complete(Optional.of(cause)));
            while (!end.isDone() && !node.isReady()) {
                LockSupport.parkNanos(POLL_READY.toNanos());
            }
            if (!end.isDone()) {
                LoggerFactory.getLogger(ServerCommand.class).info(readyMessage(config));
            }
            return end.join();
        }
    }

    /**
     * Limits the JVM's cache of host names, and must run before the first lookup. A restarted pod or container keeps
     * its name and gets a new address, which the default cache would hide from its peers for 30 seconds.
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
                "%s is ready. Connect with: mysql -h %s -P %d -u %s -p. Web UI: %s://%s/",
                config.nodeName(),
                ports.advertiseHost(),
                ports.advertisedMysql(),
                config.access().user(),
                https ? "https" : "http",
                NetUtil.toSocketAddressString(ports.advertiseHost(), ports.ui()));
    }

    private NodeConfig config() {
        NodeConfig config = NodeConfig.read(
                System.getenv(), SettingOptions.given(spec.commandLine().getParseResult()));
        return config.engine().jar().isPresent()
                ? config
                : config.withEngineJar(Distribution.current().engineJar());
    }
}
