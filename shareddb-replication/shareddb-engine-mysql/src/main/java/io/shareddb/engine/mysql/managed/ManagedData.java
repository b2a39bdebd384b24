package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineVersion;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data directory of an engine. It is copied from a template, which is created in the cache once per engine version
 * and set of fixed options. Both directories are created atomically. Not thread-safe.
 */
final class ManagedData {
    /** The marker file that exists once the first start has created the accounts. */
    private static final String ACCOUNTS_MARKER = "shareddb-accounts-made";

    private static final String UPGRADE_MARKER = "shareddb-upgrading";

    private final Path path;
    private final Path cache;
    private final EngineBinaries binaries;
    private final EngineProgram program;

    ManagedData(Path path, Path cache, EngineBinaries binaries) {
        this.path = path.toAbsolutePath();
        this.cache = cache.toAbsolutePath();
        this.binaries = binaries;
        this.program = EngineProgram.of(binaries.product());
    }

    Path path() {
        return path;
    }

    /**
     * Creates the directory if it is missing or empty, and validates it otherwise.
     *
     * @param options the {@linkplain DataOptions#fixed options that are fixed} for the life of the data
     * @return true if the directory was created
     */
    boolean createIfMissing(List<String> options) throws IOException {
        if (Files.isDirectory(path) && isEmpty()) {
            Files.delete(path);
        }
        if (Files.exists(path)) {
            validate();
            return false;
        }
        String name = binaries.product() == EngineBinaries.Product.MARIADB ? "data-" : "data-mysql-";
        String variant = String.join("", options).replaceAll("[\\W_]+", "-");
        Path template = cache.resolve(name + binaries.version() + variant);
        Folders.buildOnce(template, folder -> {
            Path data = Files.createDirectory(folder.resolve("data"));
            program.initialize(binaries, data, folder, options);
        });
        Folders.buildOnce(path, folder -> Folders.copy(template.resolve("data"), folder));
        return true;
    }

    boolean hasAccounts() {
        return Files.exists(path.resolve(ACCOUNTS_MARKER));
    }

    /**
     * Returns a detector that reports when the current files are deleted or replaced. Call it only after the accounts
     * have been created.
     */
    FileIdentity identity() {
        FileIdentity identity = new FileIdentity(path.resolve(ACCOUNTS_MARKER));
        identity.isLost(); // the first call records the file's identity
        return identity;
    }

    void markAccountsCreated() throws IOException {
        DurableFiles.write(path.resolve(ACCOUNTS_MARKER), "");
    }

    /** Atomically replaces the data with the directory {@code replacement}, which must contain the same accounts. */
    void replaceWith(Path replacement) throws IOException {
        DurableFiles.write(replacement.resolve(ACCOUNTS_MARKER), "");
        Folders.replace(path, replacement);
    }

    /** Deletes a replica's files, which engines do not sync. The operator sets up replication after each start. */
    void deleteReplicaFiles() throws IOException {
        try (var files = Files.newDirectoryStream(path, "{master.info,multi-master.info,relay-log.info,relay.*}")) {
            for (Path file : files) {
                if (Files.isRegularFile(file)) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Deletes the server's UUID and binlog, which two engines must not share. */
    void deleteIdentity() throws IOException {
        try (var files = Files.newDirectoryStream(path, "{auto.cnf,binlog.index,binlog.state,binlog.[0-9]*}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    void sync() throws IOException {
        Folders.forceRecursively(path);
    }

    void wipe() throws IOException {
        Folders.deleteAtomically(path);
    }

    private boolean isEmpty() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isEmpty();
        }
    }

    private void validate() throws IOException {
        if (!program.isDataDirectory(path)) {
            throw new BrokenEngineException(
                    path + " is neither empty nor a " + binaries.product().displayName() + " data directory");
        }
        if (!Files.isWritable(path)) {
            throw new EngineException(path + " is not writable");
        }
        Optional<EngineVersion> data = otherSeries();
        Optional<String> problem = data.flatMap(this::findUpgradeProblem);
        if (problem.isPresent()) {
            throw new EngineException("data of " + binaries.product().displayName() + " " + data.orElseThrow() + " in "
                    + path + " cannot be used by " + binaries.describe() + ": " + problem.get());
        }
    }

    private Optional<EngineVersion> otherSeries() throws IOException {
        return program.dataVersion(path).filter(version -> !version.isSameSeries(binaries.version()));
    }

    private Optional<String> findUpgradeProblem(EngineVersion data) {
        if (data.isNewerSeriesThan(binaries.version())) {
            return Optional.of("an engine cannot be downgraded");
        }
        Optional<String> skipped = program.intermediateSeries(data, binaries.version());
        if (skipped.isPresent()) {
            return Optional.of("upgrade all nodes to " + skipped.get() + " first");
        }
        // An engine deletes this file when it shuts down cleanly.
        return Files.exists(path.resolve("engine.pid")) && !Files.exists(path.resolve(UPGRADE_MARKER))
                ? Optional.of(
                        "the former engine did not shut down cleanly. Start the node with it, and stop the node again")
                : Optional.empty();
    }

    /** Returns whether the next start must upgrade the data, or complete an interrupted upgrade. */
    boolean beginUpgrade() throws IOException {
        if (otherSeries().isPresent()) {
            DurableFiles.write(path.resolve(UPGRADE_MARKER), "");
            if (!program.upgradesItself()) {
                program.recordVersion(path, binaries.version());
            }
        } else if (program.upgradesItself()) { // The former engine may have returned after a refused upgrade.
            Files.deleteIfExists(path.resolve(UPGRADE_MARKER));
        }
        return Files.exists(path.resolve(UPGRADE_MARKER));
    }

    /** Records that the engine has started, and has completed any upgrade. */
    void markStarted() throws IOException {
        if (!program.dataVersion(path).equals(Optional.of(binaries.version()))) {
            program.recordVersion(path, binaries.version());
        }
        Files.deleteIfExists(path.resolve(UPGRADE_MARKER));
    }

    /** Creates {@code folder} for the engine's files, without access for other users. */
    static void createDirectory(Path folder) throws IOException {
        DurableFiles.createDirectories(folder);
        if (!Files.isWritable(folder)) {
            throw new EngineException(folder + " is not writable");
        }
    }
}
