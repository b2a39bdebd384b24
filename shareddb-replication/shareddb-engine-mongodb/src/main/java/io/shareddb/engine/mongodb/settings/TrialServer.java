package io.shareddb.engine.mongodb.settings;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.bson.BsonDocument;

/**
 * Starts an empty {@code mongod} for a moment, because the engine can neither check a value without taking it, nor
 * report a parameter's default. Thread-safe; one server runs at a time.
 */
final class TrialServer {
    /** The engine's error for a value that only a start can set, such as a concurrency that it adjusts itself. */
    static final String NEEDS_RESTART = "IllegalOperation";

    private static final Duration MAX_LIFETIME = Duration.ofSeconds(30);
    private static final Duration WORK_TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern BAD_VALUE = Pattern.compile("Bad value for parameter \"\\w+\": (.*)");

    /** The engine would otherwise allocate journal files of 100 MB. */
    private static final List<String> OPTIONS =
            List.of("--bind_ip=127.0.0.1", "--wiredTigerEngineConfigString=log=(file_max=1MB,prealloc=false)");

    private final Mongod.Home live;
    private final Path directory;

    TrialServer(Mongod.Home live) {
        this.live = live;
        this.directory = live.directory().resolve("settings-trial");
    }

    /**
     * Returns the parameters of a server that has started with {@code arguments}. Blocks.
     *
     * @param commands the commands to run first; one that only a start can replace may fail
     * @throws IllegalArgumentException if the server does not start, refuses a command, or cannot write and read
     */
    synchronized Map<String, Parameter> read(List<String> arguments, List<BsonDocument> commands) {
        try {
            delete();
            try {
                return run(arguments, commands);
            } finally {
                Folders.delete(directory);
            }
        } catch (IOException e) {
            throw new EngineException("cannot run a temporary engine in " + directory + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while a temporary engine was starting", e);
        }
    }

    private Map<String, Parameter> run(List<String> arguments, List<BsonDocument> commands)
            throws IOException, InterruptedException {
        KeyFile keys = KeyFile.derive(List.of(UUID.randomUUID().toString()));
        Mongod.Home home = new Mongod.Home(
                live.program(), directory, EngineResources.freePort(), keys, Mongod.MIN_CACHE_MEGABYTES);
        Files.createDirectory(directory, Folders.OWNER_ONLY);
        Files.createDirectory(home.data());
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(arguments);
        Mongod server = new Mongod(home, directory, options);
        try {
            ChildProcess.makeExpendable(server.process().pid());
            DaemonThreads.start("settings-trial-timeout", () -> {
                if (!server.awaitExit(MAX_LIFETIME)) {
                    server.process().kill();
                }
            });
            server.awaitReady();
            commands.forEach(command -> tryCommand(server, command));
            // The engine starts with some values that block all work, such as an empty pool of tickets.
            server.run("trial", document("insert", "trial", "documents", List.of(document())), WORK_TIMEOUT);
            server.run("trial", document("find", "trial"), WORK_TIMEOUT);
            return Parameter.readAll(server);
        } catch (EngineException e) {
            String reason = EngineLog.findLast(home.log(), BAD_VALUE)
                    .map(match -> match.group(1))
                    .orElse(String.valueOf(e.getMessage()));
            throw new IllegalArgumentException("a value that the engine accepts; it reports: " + reason, e);
        } finally {
            server.kill();
        }
    }

    private static void tryCommand(Mongod server, BsonDocument command) {
        try {
            server.admin(command, WORK_TIMEOUT);
        } catch (EngineException e) {
            if (!Mongod.errorCode(e).equals(NEEDS_RESTART)) {
                throw e;
            }
        }
    }

    /** Removes the server and the files that a killed operator has left. */
    synchronized void delete() throws IOException, InterruptedException {
        if (Files.exists(directory)) {
            Mongod.killOrphans(directory.resolve("data"));
            Folders.delete(directory);
        }
    }
}
