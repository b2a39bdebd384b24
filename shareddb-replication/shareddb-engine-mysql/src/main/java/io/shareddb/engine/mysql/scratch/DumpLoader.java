package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.dump.ScriptInput;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.admin.InvokerRoutines;
import io.shareddb.engine.mysql.catalog.Placeholders;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.DumpedVariables;
import io.shareddb.engine.mysql.dump.ProgramCharsets;
import io.shareddb.engine.mysql.dump.Row;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.dump.SqlScript;
import io.shareddb.engine.mysql.dump.StatementBatch;
import io.shareddb.engine.mysql.dump.UserScript;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.packet.OkPacket;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Loads a dump into a scratch engine. Not thread-safe; each instance loads one dump. */
public final class DumpLoader {
    private static final String USER = "shareddb_loader";
    private static final String STATEMENT_NAME = "a statement of the dump";
    private static final int HEAD_BYTES = 512;
    private static final int VIEW_HEAD_BYTES = 4096; // Holds the longest definer and name.
    private static final int MAX_DDL_BYTES = 2 << 20;
    private static final int MAX_PREPARED_LENGTH = 128 << 10;
    private static final Pattern NON_ASCII_CHARSET = Pattern.compile("ucs2|utf16|utf32|swe7|filename");
    private static final Pattern PLAIN_TEXT = Pattern.compile("[\\s -~]*");
    private static final int MAX_REPORTED_LINES = 10;

    private final ScratchEngine engine;
    private final boolean trusted;
    private final Optional<ClusterContext> cluster;
    private final TableSelector selector;
    private final Diverter diverter;
    private final Map<TableName, String> placeholders = new LinkedHashMap<>();
    private final List<Long> skippedLines = new ArrayList<>();
    private long skippedCount;
    private boolean inSystemDatabase;
    private boolean isBackup; // Whether Shared DB has written the dump, as far as its header tells.

    /** Takes over statements of a dump, which the loader then does not execute. */
    interface Diverter {
        Diverter NONE = statement -> false;

        /** Receives every statement in order, and returns whether it has taken the statement over. */
        boolean divert(Spool statement) throws IOException;
    }

    private DumpLoader(ScratchEngine engine, Optional<ClusterContext> cluster) {
        this(engine, cluster, new TableSelector(_ -> true), Diverter.NONE);
    }

    private DumpLoader(
            ScratchEngine engine, Optional<ClusterContext> cluster, TableSelector selector, Diverter diverter) {
        this.engine = engine;
        this.selector = selector;
        this.diverter = diverter;
        this.cluster = cluster;
        this.trusted = cluster.isEmpty();
    }

    /** Returns a loader for a dump that this cluster has written. The dump runs with all privileges. */
    public static DumpLoader ofOwnDump(ScratchEngine engine) {
        return new DumpLoader(engine, Optional.empty());
    }

    /**
     * Returns a loader like {@link #ofOwnDump} that leaves some tables empty, and stores their rows in
     * {@link ScratchEngine#withheldRows}.
     *
     * @param manifest the checksums of the dump's tables; a table without an engine digest is always loaded
     * @param selector selects the tables to create
     * @param withhold selects the tables to leave empty
     */
    public static DumpLoader withholding(
            ScratchEngine engine,
            List<TableChecksum> manifest,
            TableSelector selector,
            Predicate<SchemaObject> withhold) {
        return new DumpLoader(engine, Optional.empty(), selector, new RowDiverter(engine.withheldRows(), () -> {
            Set<String> names =
                    Schema.read(engine.access().administration(), database -> true)
                            .objects(SchemaObject.Kind.TABLE)
                            .stream()
                            .filter(withhold)
                            .map(SchemaObject::quoted)
                            .collect(Collectors.toSet());
            return manifest.stream()
                    .filter(table -> table.engine() != null && names.contains(WithheldRows.quotedName(table)))
                    .toList();
        }));
    }

    /**
     * Returns a loader for an untrusted file. The file is interpreted as if a client of {@code cluster} had sent it.
     */
    static DumpLoader ofUpload(ScratchEngine engine, ClusterContext cluster) {
        return new DumpLoader(engine, Optional.of(cluster));
    }

    /** Returns the definer of objects that a dump creates without a {@code DEFINER} clause. */
    public static Account defaultDefiner() {
        return new Account(USER, "127.0.0.1");
    }

    /**
     * Executes the whole dump and blocks until it is done.
     *
     * @param database the default database for statements before the first {@code USE}; may be empty
     * @return warnings for the administrator, for example about skipped statements
     * @throws DumpException if a statement fails; the message contains its line number
     */
    public Optional<String> load(InputStream sql, String database, TaskContext taskContext) throws IOException {
        UserScript text = new UserScript(trusted ? ScriptInput.exact(sql) : ScriptInput.of(sql));
        SqlScript script = text.statements();
        List<String> warnings = new ArrayList<>();
        boolean empty = true;
        try (BulkConnection connection = connect();
                Spool statement = new Spool(taskContext.directory())) {
            connection.execute("SET NAMES utf8mb4");
            for (String setting : cluster.map(context -> context.settingsSql("SESSION", engine))
                    .orElse(List.of())) {
                connection.execute(setting);
            }
            while (text.next(statement, connection::rows)) {
                empty = false;
                isBackup = trusted || script.isOwnDump();
                taskContext.report("loading the dump into a scratch engine");
                Optional<Map<String, String>> variables = trusted ? DumpedVariables.read(statement) : Optional.empty();
                if (variables.isPresent()) {
                    adopt(variables.get(), connection);
                    continue;
                }
                if ((trusted && selector.omits(statement)) || diverter.divert(statement)) {
                    continue;
                }
                try {
                    if (screenStatement(connection, statement, script.line())) {
                        if (!isBackup) { // A backup creates its triggers after its rows.
                            engine.trustDefiners();
                        }
                        Optional<OkPacket> result = execute(connection, statement, database, taskContext);
                        if (!trusted) {
                            text.requireIntactText(
                                    statement, result.map(OkPacket::warnings).orElse(0), connection::rows);
                        }
                    }
                } catch (EngineException e) {
                    if (EngineErrors.code(e) == EngineErrors.UNKNOWN_TABLE && selector.mayLackTable()) {
                        continue;
                    }
                    if (!isBackup
                            || EngineErrors.code(e) != EngineErrors.UNKNOWN_COLUMN
                            || !statement.head(HEAD_BYTES).matches("(?is)CREATE.* TRIGGER .*")) {
                        throw toLoadException(e, script.line());
                    }
                    // The trigger uses a dropped column, so it was broken in the cluster too.
                    recordSkipped(script.line());
                }
            }
            if (connection.isInTransaction()) {
                connection.execute("ROLLBACK");
                warnings.add("The dump ends in an open transaction, which was rolled back.");
            }
        }
        placeholders.values().forEach(this::restorePlaceholder);
        if (empty && !trusted) {
            warnings.add("The file contains no statement, so its export may have failed.");
        }
        if (script.endedWithoutDelimiter()) {
            warnings.add("The last statement has no delimiter, so the file may be truncated.");
        }
        if (skippedCount > 0) {
            warnings.add(skippedCount
                    + (isBackup ? " invalid triggers" : " statements about accounts, settings or system tables")
                    + " were skipped, the first of them on lines " + skippedLines + ".");
        }
        return warnings.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", warnings));
    }

    /** Computes stored columns as the cluster did at the time of the backup, and keeps the values for a replay. */
    private void adopt(Map<String, String> variables, BulkConnection connection) throws IOException {
        try (AdminSession session = AdminSession.open(engine.access().administration())) {
            GlobalVariables.recordForReplay(session, variables);
            for (String name : GlobalVariables.setComputing(session, variables)) {
                connection.execute("SET SESSION " + name + "=DEFAULT");
            }
        }
    }

    private void recordSkipped(long line) {
        if (skippedCount++ < MAX_REPORTED_LINES) {
            skippedLines.add(line);
        }
    }

    private BulkConnection connect() throws IOException {
        EngineAccess access = engine.access();
        if (trusted) {
            return BulkConnection.openWithExecute(access);
        }
        Credentials account = engine.addAccount(USER, "ALL");
        String grantSuffix = " ON *.* TO " + defaultDefiner().quoted();
        try {
            engine.execute("GRANT /*M!100502 SET USER */ /*!80200 SET_ANY_DEFINER */" + grantSuffix);
        } catch (EngineException e) {
            if (EngineErrors.code(e) != EngineErrors.SYNTAX_ERROR) {
                throw e;
            }
            engine.execute("GRANT SET_USER_ID" + grantSuffix); // This is the name of the privilege before MySQL 8.2.
        }
        return BulkConnection.open(new InetSocketAddress(access.host(), access.port()), account, Map.of());
    }

    /**
     * Checks a statement and prepares its definer.
     *
     * @return false if the statement must be skipped
     * @throws DumpException if the statement is not allowed in an untrusted dump
     */
    private boolean screenStatement(BulkConnection connection, Spool statement, long line) throws IOException {
        String head = statement.head(HEAD_BYTES);
        if (DumpRules.addsRows(head) && !inSystemDatabase) {
            return true;
        }
        inSystemDatabase = !trusted && DumpRules.isInSystemDatabase(head, inSystemDatabase);
        if (!trusted && DumpRules.shouldSkip(head, inSystemDatabase)) {
            recordSkipped(line);
            return false;
        }
        if (!trusted
                && statement.size() <= MAX_DDL_BYTES
                && EngineAccess.NODE_USERS.stream().anyMatch(head::contains)) {
            String bytes = new String(statement.read(0).readAllBytes(), StandardCharsets.ISO_8859_1);
            statement.clear();
            statement.write(DumpRules.withoutOperatorAsDefiner(bytes).getBytes(StandardCharsets.ISO_8859_1));
            head = statement.head(HEAD_BYTES);
        }
        Optional<String> variable = statement.size() < HEAD_BYTES ? DumpRules.preparedVariable(head) : Optional.empty();
        Optional<String> refusal = statement.size() > MAX_DDL_BYTES
                ? Optional.of("only INSERT and REPLACE may be longer than 2 MB")
                : variable.isPresent()
                        ? checkPreparedText(connection, variable.get())
                        : DumpRules.refusal(statement.head(MAX_DDL_BYTES));
        if (!trusted && refusal.isPresent()) {
            throw new DumpException("line " + line + ": " + refusal.get());
        }
        Account.definerOf(head)
                .filter(definer -> !definer.equals(defaultDefiner()))
                .ifPresent(engine::addDefiner);
        return true;
    }

    /**
     * Returns the reason to reject the statement text in {@code variable}, if any. Only plain ASCII is accepted,
     * because the engine could decode other bytes differently from {@link DumpRules}.
     */
    private static Optional<String> checkPreparedText(BulkConnection connection, String variable) throws IOException {
        String charsets = evaluate(connection, "CONCAT(CHARSET(" + variable + "), @@character_set_connection)");
        String hex = evaluate(connection, "IFNULL(HEX(LEFT(" + variable + ", " + MAX_PREPARED_LENGTH + ")), '')");
        String text = new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
        if (NON_ASCII_CHARSET.matcher(charsets).find()
                || !PLAIN_TEXT.matcher(text).matches()) {
            return Optional.of("the prepared text is not plain ASCII");
        }
        return text.length() >= MAX_PREPARED_LENGTH
                ? Optional.of("the prepared text is too long")
                : DumpRules.refusal(text);
    }

    /**
     * Evaluates an expression and reads it as UTF-8, regardless of the result character set that the dump has chosen.
     */
    private static String evaluate(BulkConnection connection, String expression) throws IOException {
        return String.valueOf(connection
                .rows("SELECT CAST(CONVERT(" + expression + " USING utf8mb4) AS BINARY) LIMIT 1")
                .get(0)
                .get(0));
    }

    /**
     * Executes one statement. Creates the cluster's databases, and copies of its tables or placeholder views for them,
     * only if the statement needs them.
     */
    private Optional<OkPacket> execute(
            BulkConnection connection, Spool statement, String database, TaskContext taskContext) throws IOException {
        try {
            return send(connection, statement);
        } catch (EngineException e) {
            if (EngineErrors.code(e) == EngineErrors.NO_DATABASE && !database.isEmpty()) {
                connection.execute(cluster.map(context -> context.createDatabaseSql(database))
                        .orElse("CREATE DATABASE IF NOT EXISTS " + Quoting.identifier(database)));
                connection.execute("USE " + Quoting.identifier(database));
                return execute(connection, statement, "", taskContext);
            }
            boolean missing = EngineErrors.code(e) == EngineErrors.UNKNOWN_TABLE
                    || EngineErrors.code(e) == EngineErrors.UNKNOWN_DATABASE;
            List<TableName> tables = missing && cluster.isPresent() && DumpRules.createsView(statement.head(HEAD_BYTES))
                    ? cluster.get().tablesNamedIn(String.valueOf(e.getMessage()))
                    : List.of();
            if (tables.isEmpty()
                    && cluster.isPresent()
                    && EngineErrors.code(e) == EngineErrors.UNKNOWN_TABLE
                    && borrow(cluster.get(), String.valueOf(e.getMessage()), taskContext)) {
                return execute(connection, statement, database, taskContext);
            }
            if (tables.isEmpty()) {
                String existing = cluster.filter(context -> EngineErrors.code(e) == EngineErrors.UNKNOWN_DATABASE)
                        .flatMap(context -> context.databaseNamedIn(String.valueOf(e.getMessage())))
                        .orElseThrow(() -> e);
                connection.execute(cluster.orElseThrow().createDatabaseSql(existing));
                return execute(connection, statement, database, taskContext);
            }
            tables.forEach(this::createPlaceholder);
            try {
                return execute(connection, statement, database, taskContext);
            } finally { // A placeholder has no real rows, so no other statement may read it.
                tables.forEach(table -> engine.execute("DROP VIEW IF EXISTS " + table.quoted()));
            }
        }
    }

    /** Sends a statement to the engine. The functions of a new view must not run with the loader's rights. */
    private Optional<OkPacket> send(BulkConnection connection, Spool statement) throws IOException {
        if (DumpRules.addsRows(statement.head(HEAD_BYTES)) || !DumpRules.createsView(statement.head(VIEW_HEAD_BYTES))) {
            return connection.execute(statement.read(0), statement.size(), STATEMENT_NAME);
        }
        return InvokerRoutines.whileSuspended(
                engine.access().administration(), () -> createView(connection, statement));
    }

    /** Creates a view, or a placeholder if a backup could not tell that the view was broken. */
    private Optional<OkPacket> createView(BulkConnection connection, Spool statement) throws IOException {
        try {
            return connection.execute(statement.read(0), statement.size(), STATEMENT_NAME);
        } catch (EngineException e) {
            if (EngineErrors.code(e) == EngineErrors.VIEW_INVALID && engine.allowSequences()) {
                return createView(connection, statement);
            }
            if (!isBackup || !EngineErrors.UNUSABLE_IN_VIEW.contains(EngineErrors.code(e))) {
                throw e;
            }
            String head = new String(statement.read(0).readNBytes(VIEW_HEAD_BYTES), StandardCharsets.ISO_8859_1);
            byte[] sql = Placeholders.insteadOfView(head).orElseThrow(() -> e).getBytes(StandardCharsets.ISO_8859_1);
            return connection.execute(new ByteArrayInputStream(sql), sql.length, "a placeholder for a view");
        }
    }

    /**
     * Copies the cluster's table that {@code error} reports as missing, together with the tables that its foreign keys
     * and triggers involve. Returns false if the cluster has no such table.
     */
    private boolean borrow(ClusterContext context, String error, TaskContext taskContext) throws IOException {
        EngineAccess source = context.engine().get();
        Schema live = Schema.read(source.administration(), database -> !LoggedSql.isSystemDatabase(database));
        Schema loaded = Schema.read(engine.access().administration(), database -> true);
        List<SchemaObject> tables = engine.borrowedTables().select(live, loaded, error);
        try (BulkConnection from = RowScan.prepare(BulkConnection.open(source));
                BulkConnection to = RowScan.prepare(BulkConnection.open(engine.access()))) {
            for (SchemaObject table : tables) {
                engine.execute(context.createDatabaseSql(table.database()));
                ProgramCharsets.execute(to, table.database(), table.settings(), table.sql());
                to.execute(Row.SETTINGS);
                TableChecksum rows = StatementBatch.copy(
                        from,
                        live.tableCopy(table),
                        table.quoted(),
                        taskContext,
                        insert -> to.execute(insert.read(0), insert.size(), "rows of " + table.label()));
                for (SchemaObject trigger : live.triggers(table)) {
                    Account author = Account.definerOf(trigger.sql())
                            .filter(definer -> !definer.isInternal())
                            .orElseThrow(() -> new DumpException("a dump may not fire the " + trigger.label()
                                    + ", which has the operator's privileges"));
                    String superuser = "SELECT 1 FROM mysql.user WHERE super_priv='Y' AND user="
                            + Quoting.string(author.user()) + " AND host=" + Quoting.string(author.host());
                    String own = DefinerScopes.patternOf(trigger.database());
                    engine.confineDefiner(author, Set.of(from.rows(superuser).isEmpty() ? own : "%"));
                    ProgramCharsets.execute(to, trigger.database(), trigger.settings(), trigger.sql());
                }
                engine.borrowedTables().add(table, live.triggers(table), rows);
            }
        }
        return !tables.isEmpty();
    }

    private void createPlaceholder(TableName table) {
        ClusterContext context = cluster.orElseThrow();
        String sql = context.placeholderViewSql(table)
                .orElseThrow(() -> new EngineException(table.quoted() + " has no columns"));
        engine.execute(context.createDatabaseSql(table.database()), sql);
        placeholders.put(table, sql);
    }

    /**
     * Recreates a placeholder so that the dump's views stay valid, unless the dump has since created the table or
     * dropped its database.
     */
    private void restorePlaceholder(String sql) {
        try {
            engine.execute(sql);
        } catch (EngineException e) {
            if (EngineErrors.code(e) != EngineErrors.TABLE_EXISTS
                    && EngineErrors.code(e) != EngineErrors.UNKNOWN_DATABASE) {
                throw e;
            }
        }
    }

    private static IOException toLoadException(EngineException refusal, long line) {
        int code = EngineErrors.code(refusal);
        String message = "line " + line + ": error " + code + ": "
                + Objects.requireNonNullElse(refusal.getCause(), refusal).getMessage();
        if (code == EngineErrors.NO_DATABASE) {
            return new DumpException.NoDatabase(message, refusal);
        }
        return code == 0 || EngineErrors.ENVIRONMENT.contains(code)
                ? new IOException(message, refusal)
                : new DumpException(message, refusal);
    }
}
