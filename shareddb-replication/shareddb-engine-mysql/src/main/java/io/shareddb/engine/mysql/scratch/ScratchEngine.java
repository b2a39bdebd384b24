package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.mysql.admin.EventStates;
import io.shareddb.engine.mysql.admin.InvokerRoutines;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.managed.DataOptions;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.managed.ManagedEngineConfig;
import io.shareddb.engine.mysql.managed.SnapshotFiles;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary engine that listens on loopback, belongs to no cluster, never syncs to disk, and is deleted on close.
 * Thread-safe.
 *
 * <p>The engine does not have the cluster's accounts. Definers get locked accounts that can only read application
 * data, because MariaDB runs a definer's functions while it creates or describes a view.
 */
public final class ScratchEngine implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ScratchEngine.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String LOOPBACK = "127.0.0.1";
    private static final List<String> OPTIONS = List.of(
            "--skip-log-bin",
            "--innodb-doublewrite=0",
            "--innodb-flush-log-at-trx-commit=0",
            "--innodb-strict-mode=0",
            "--local-infile=0",
            "--loose-skip-symbolic-links",
            "--max-allowed-packet=1G",
            "--skip-automatic-sp-privileges",
            "--replicate-wild-ignore-table=mysql.%"); // This also skips account statements.

    private final Path directory;
    private final ManagedEngineConfig config;
    private final List<String> inheritedOptions;
    private final ManagedEngine engine;
    private final WithheldRows withheldRows;
    private final BorrowedTables borrowedTables = new BorrowedTables();
    private final Set<Account> definers = ConcurrentHashMap.newKeySet();
    private final Set<Account> readers = ConcurrentHashMap.newKeySet(); // Neither trusted nor confined.
    private final Set<String> sequenceGrants = new HashSet<>();

    private ScratchEngine(ManagedEngineConfig config, List<String> inheritedOptions) {
        this.directory = config.directory();
        this.config = config;
        this.inheritedOptions = inheritedOptions;
        this.engine = new ManagedEngine(config);
        this.withheldRows = new WithheldRows(directory);
    }

    /**
     * Starts an empty, writable engine in a new subdirectory of {@code parent}.
     *
     * @param cache the directory that holds the template of an empty data directory
     * @param liveOptions the options of the cluster's engine
     */
    public static ScratchEngine start(
            EngineBinaries binaries,
            Path cache,
            DataOptions liveOptions,
            DataSourceFactory connections,
            Path parent,
            int bufferPoolMegabytes)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectories(parent.resolve(randomHex().substring(0, 8)));
        List<String> inherited = liveOptions.forScratchEngine(binaries, directory);
        List<String> options = new ArrayList<>(inherited);
        options.addAll(OPTIONS);
        options.add("--secure-file-priv=" + Files.createDirectory(directory.resolve("files")));
        Credentials unused = new Credentials("unused", randomHex());
        ScratchEngine scratch = new ScratchEngine(
                ManagedEngineConfig.of(directory, cache, binaries, EngineResources.freePort(), unused, connections)
                        .withBufferPoolMegabytes(bufferPoolMegabytes)
                        .withOptions(options),
                inherited);
        try {
            scratch.engine.start();
            scratch.execute("SET GLOBAL read_only=0", "DROP USER unused");
            return scratch;
        } catch (InterruptedException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    /** Replaces this empty engine's data with a snapshot, and then replaces the snapshot's accounts with definers. */
    void loadSnapshot(BufferedInputStream snapshot, TaskContext taskContext) throws IOException, InterruptedException {
        Path staging = directory.resolveSibling(directory.getFileName() + "-snapshot");
        engine.close(); // The loader takes over its memory.
        try {
            // Loading rows needs the options of a cluster's engine.
            ManagedEngineConfig loader =
                    config.temporaryIn(staging, config.bufferPoolMegabytes()).withOptions(inheritedOptions);
            SnapshotFiles.extract(loader, snapshot, taskContext);
            engine.replaceData(staging.resolve("data"));
        } finally {
            Folders.delete(staging);
        }
        engine.start();
        execute("SET GLOBAL read_only=0");
        InvokerRoutines.resume(access().administration()); // The cluster may have been restoring a view.
        List<Account> accounts = Account.listAll(access().administration()).stream()
                .filter(account -> !account.isInternal())
                .toList();
        execute(AccountLists.drop(accounts));
        addDefiners(accounts);
        try (AdminSession session = AdminSession.open(access().administration())) {
            EventStates.restore(access(), session);
        }
    }

    private static String randomHex() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public EngineAccess access() {
        return engine.access();
    }

    /** Returns the rows that {@link DumpLoader#withholding} has not loaded. Only the loading thread may use them. */
    public WithheldRows withheldRows() {
        return withheldRows;
    }

    public BorrowedTables borrowedTables() {
        return borrowedTables;
    }

    boolean isAlive() {
        return engine.isAlive();
    }

    MySqlFlavor flavor() {
        return engine.flavor();
    }

    /** Creates an account with a random password and grants it {@code privileges} on all non-system databases. */
    Credentials addAccount(String user, String privileges) {
        Credentials credentials = new Credentials(user, randomHex());
        Account account = new Account(user, LOOPBACK);
        execute(
                "DROP USER IF EXISTS " + account.quoted(),
                "CREATE USER " + account.quoted() + " IDENTIFIED BY " + Quoting.string(credentials.password()));
        grant(List.of(account), privileges);
        return credentials;
    }

    void addDefiner(Account account) {
        addDefiners(List.of(account));
    }

    /** Creates each account as a locked user or a role, so that the views, triggers and routines it defines can run. */
    void addDefiners(List<Account> accounts) {
        List<Account> added = new ArrayList<>();
        for (Account account : accounts) {
            if (!account.isInternal() && definers.add(account)) {
                added.add(account);
            }
        }
        if (!added.isEmpty()) {
            execute(AccountLists.createLocked(added));
            grant(added, "SELECT, SHOW VIEW, EXECUTE, TRIGGER");
            readers.addAll(added);
        }
    }

    /**
     * Lets the definer of each view use the sequences in that view's database. Newer versions of MariaDB check this
     * privilege whenever they open the view. Returns false if there was nothing left to grant.
     */
    boolean allowSequences() {
        List<String> grants = new ArrayList<>();
        try (AdminSession session = AdminSession.open(access().administration())) {
            Catalog<RuntimeException> catalog = Catalog.of(session);
            List<TableName> sequences =
                    catalog.tables().stream().filter(TableName::isSequence).toList();
            for (Catalog.Program view : catalog.views()) {
                for (Account reader : readers) {
                    sequences.stream()
                            .filter(sequence -> sequence.database().equals(view.database()))
                            .filter(_ -> view.definer().equals(reader.user() + "@" + reader.host()))
                            .map(sequence -> "GRANT INSERT ON " + sequence.quoted() + " TO " + reader.quoted())
                            .filter(sequenceGrants::add)
                            .forEach(grants::add);
                }
            }
        }
        executeGrants(grants);
        return !grants.isEmpty();
    }

    /** Lets the code of all present definers change any application data, unless they are confined. */
    void trustDefiners() {
        grant(List.copyOf(readers), "ALL");
        readers.clear();
    }

    /** Lets the code of all present definers use only their own databases, unless they are trusted or confined. */
    void confineDefiners(DefinerScopes scopes) {
        confine(List.copyOf(readers), account -> scopes.patternsOf(account.user()));
    }

    /** Lets the code of a definer use only the databases that match the patterns given to this method. */
    void confineDefiner(Account account, Set<String> patterns) {
        addDefiner(account);
        confine(List.of(account), _ -> patterns);
    }

    private void confine(List<Account> accounts, Function<Account, Set<String>> patterns) {
        Map<String, List<Account>> byPattern = new TreeMap<>();
        for (Account account : accounts) {
            readers.remove(account);
            for (String pattern : patterns.apply(account)) {
                byPattern.computeIfAbsent(pattern, _ -> new ArrayList<>()).add(account);
            }
        }
        // REVOKE requires an existing grant.
        List<String> statements = new ArrayList<>(AccountLists.statements("GRANT SELECT ON `%`.* TO ", accounts));
        statements.addAll(AccountLists.statements("REVOKE ALL ON `%`.* FROM ", accounts));
        byPattern.forEach((pattern, grantees) -> statements.addAll(
                AccountLists.statements("GRANT ALL ON " + Quoting.identifier(pattern) + ".* TO ", grantees)));
        executeGrants(statements);
    }

    /**
     * Grants {@code privileges} on all non-system databases. A grant on a specific database overrides a grant on a
     * pattern, so a harmless grant on each system database keeps the pattern from applying there.
     */
    private void grant(List<Account> accounts, String privileges) {
        executeGrants(Stream.of(privileges + " ON `%`.*", "SHOW VIEW ON mysql.*", "SHOW VIEW ON sys.*")
                .flatMap(grant -> AccountLists.statements("GRANT " + grant + " TO ", accounts).stream())
                .toList());
    }

    private void executeGrants(List<String> statements) {
        if (statements.isEmpty()) {
            return;
        }
        try (BulkConnection session = BulkConnection.openWithExecute(access())) {
            for (String sql : statements) {
                session.execute(sql);
            }
        } catch (IOException e) {
            throw new EngineException("cannot grant privileges in a scratch engine: " + FailureText.of(e), e);
        }
    }

    /** Executes statements as the operator. */
    void execute(String... statements) {
        execute(List.of(statements));
    }

    private void execute(List<String> statements) {
        try (AdminSession session = AdminSession.open(access().administration())) {
            statements.forEach(session::execute);
        }
    }

    /** Computes the checksums of all tables by reading every row. */
    List<TableChecksum> checksums(TaskContext taskContext) throws IOException {
        Schema schema = Schema.readForBackup(access().administration());
        try (BulkConnection connection = RowScan.prepare(BulkConnection.open(access()))) {
            return RowScan.checksums(connection, schema, taskContext);
        }
    }

    @Override
    public synchronized void close() {
        // An interrupt would let the files be deleted before the process has exited.
        boolean interrupted = Thread.interrupted();
        try (withheldRows) {
            engine.close();
            Folders.delete(directory);
        } catch (IOException | EngineException e) {
            log.warn("cannot delete {}; it remains until the next start: {}", directory, FailureText.of(e));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
