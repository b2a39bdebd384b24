package io.shareddb.node.layout;

import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of one node.
 *
 * <pre>
 * data/          the engine's data
 * log/           the segments of the Raft log
 * history/       the indexes of the transaction history, and the origin of each transaction
 * files/         the only directory in which SQL may read and write files
 * dumps/         backups, unless BACKUP_DIR names another directory
 * scratch/       scratch engines for restores and branches
 * rebuild/       the downloads of an unfinished rebuild
 * former/        a retired log and its indexes, kept until their replacements are complete
 * format         see {@link FormatFile}
 * node.json      the node's identity
 * operator.pid   the operator's process ID, locked while it runs
 * engine.pid     the engine's process ID
 * operator.log   the operator's messages
 * operator.recent.log  a copy of the latest ones, if they go elsewhere
 * engine.log     the engine's messages
 * engine.port    the engine's port, if none is configured
 * engine.family  the product of an external engine
 * engine.account the operator's password on an external engine; readable only by the operator's user
 * engine.owner   the ID of the node from which this node inherited an external engine
 * password.request, password.answer  see {@link PasswordInbox}
 * disk.probe     a line written regularly to test that the disk is writable
 * settings.json  settings that were changed at runtime
 * events.jsonl   recent cluster events, one JSON object per line
 * audit.spool    audit entries that are not in the database yet
 * client.crt     the PEM certificate presented to clients, if none is configured
 * client.key     the private key of client.crt; readable only by the operator's user
 * api.token      the management API token for local clients; readable only by the operator's user
 * </pre>
 *
 * @param directory the data directory, which only this node uses
 */
public record NodeLayout(Path directory) {
    private static final String LOG_FILES = "lock|term";

    /** Sets up the folders that are {@link Volumes}. The caller must hold the lock of the directory. */
    public void prepareVolumes() throws IOException {
        for (String name : List.of("data", "log", "history", "scratch", "rebuild", "run")) {
            Path folder = directory.resolve(name);
            // An administrator may have moved the files to another disk. Only this node's own files may be replaced
            // later.
            boolean ownsFiles = switch (name) {
                case "data" -> holds(folder, "ibdata1|PG_VERSION|WiredTiger");
                case "log" -> holds(folder, LOG_FILES);
                case "history" -> holds(folder, "\\d+\\.index|origins");
                default -> false;
            };
            if (ownsFiles && Files.notExists(identity()) && Volumes.isVolume(folder)) {
                throw new IOException(
                        folder + " is a mount point or a link with another server's files (expected: empty)");
            }
            Volumes.prepare(folder, ownsFiles, /* disposable= */ name.matches("scratch|rebuild|run"));
        }
    }

    /** Returns whether the node has created a log. The folder alone may be an empty mount point. */
    public boolean hasLog() {
        return holds(log(), LOG_FILES);
    }

    private static boolean holds(Path folder, String pattern) {
        return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).anyMatch(name -> name.matches(pattern));
    }

    public Path data() {
        return Volumes.resolve(directory, "data");
    }

    public Path log() {
        return Volumes.resolve(directory, "log");
    }

    public Path history() {
        return Volumes.resolve(directory, "history");
    }

    public Path files() {
        return directory.resolve("files");
    }

    public Path dumps() {
        return directory.resolve("dumps");
    }

    public Path scratch() {
        return Volumes.resolve(directory, "scratch");
    }

    public Path rebuild() {
        return Volumes.resolve(directory, "rebuild");
    }

    public Path retiredLog() {
        return log().resolveSibling("former");
    }

    public Path format() {
        return directory.resolve("format");
    }

    public Path identity() {
        return directory.resolve("node.json");
    }

    public Path operatorPid() {
        return directory.resolve("operator.pid");
    }

    public Path enginePid() {
        return directory.resolve("engine.pid");
    }

    public Path operatorLog() {
        return directory.resolve("operator.log");
    }

    public Path recentLog() {
        return directory.resolve("operator.recent.log");
    }

    public Path engineLog() {
        return directory.resolve("engine.log");
    }

    public Path enginePort() {
        return directory.resolve("engine.port");
    }

    public Path engineFamily() {
        return directory.resolve("engine.family");
    }

    public Path engineAccount() {
        return directory.resolve("engine.account");
    }

    public Path engineOwner() {
        return directory.resolve("engine.owner");
    }

    public Path passwordRequest() {
        return directory.resolve("password.request");
    }

    public Path passwordAnswer() {
        return directory.resolve("password.answer");
    }

    /** Returns a file on each disk that commits need, first on that of the log. */
    public List<Path> diskProbes() {
        return Stream.of(log(), data(), history(), identity())
                .map(path -> path.resolveSibling("disk.probe"))
                .distinct()
                .toList();
    }

    public Path events() {
        return directory.resolve("events.jsonl");
    }

    public Path auditSpool() {
        return directory.resolve("audit.spool");
    }

    public Path clientCertificate() {
        return directory.resolve("client.crt");
    }

    public Path clientKey() {
        return directory.resolve("client.key");
    }

    public Path apiToken() {
        return directory.resolve("api.token");
    }
}
