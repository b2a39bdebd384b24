package io.shareddb.replication.scratch;

import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.replication.dump.Account;
import io.shareddb.replication.dump.DumpException;
import io.shareddb.replication.dump.Spool;
import io.shareddb.replication.dump.SqlScript;
import io.shareddb.replication.dump.Workspace;
import io.shareddb.replication.engine.Credentials;
import io.shareddb.replication.engine.EngineAccess;
import io.shareddb.replication.engine.EngineException;
import io.shareddb.replication.engine.bulk.BulkConnection;
import io.shareddb.replication.engine.sql.Quoting;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Executes a dump in a scratch engine. One thread, one dump. */
public final class DumpLoader {
    private static final String USER = "shareddb_loader";
    private static final int HEAD_BYTES = 512;
    private static final int MAX_DEFINITION_BYTES = 2 << 20;
    private static final int MAX_LINES_TOLD = 10;
    private static final int NO_DATABASE = 1046;
    private static final int UNKNOWN_COLUMN = 1054;
    private static final int SYNTAX = 1064;

    /** A full disk, a lack of memory, a killed statement: the dump is not at fault. */
    private static final Set<Integer> OF_THE_MACHINE = Set.of(3, 1021, 1030, 1037, 1041, 1053, 1114, 1317);

    private final ScratchEngine engine;
    private final boolean trusted;
    private final List<Long> passedOverLines = new ArrayList<>();
    private long passedOver;
    private boolean inSystem;

    /** Only what this cluster has written itself is {@code trusted}. */
    public DumpLoader(ScratchEngine engine, boolean trusted) {
        this.engine = engine;
        this.trusted = trusted;
    }

    /** The definer of what a dump creates without naming one. */
    public static Account defaultDefiner() {
        return new Account(USER, "127.0.0.1");
    }

    /**
     * Executes all of it; blocks.
     *
     * @param database takes the statements before the first {@code USE}; may be empty
     * @return a sentence about what was passed over
     * @throws DumpException with the line of the statement that failed
     */
    public Optional<String> load(InputStream sql, String database, Workspace workspace) throws IOException {
        SqlScript script = new SqlScript(sql);
        try (BulkConnection connection = connect();
                Spool statement = workspace.spool()) {
            connection.execute("SET NAMES utf8mb4");
            while (script.next(statement)) {
                workspace.report("loads the dump into a scratch engine");
                try {
                    if (admit(statement, script.line())) {
                        execute(connection, statement, database)
                                .ifPresent(ok ->
                                        script.backslashEscapes(!ok.status().has(StatusFlag.NO_BACKSLASH_ESCAPES)));
                    }
                } catch (EngineException e) {
                    if (!trusted
                            || e.errorCode() != UNKNOWN_COLUMN
                            || !statement.head(HEAD_BYTES).matches("(?is)CREATE.* TRIGGER .*")) {
                        throw failure(e, script.line());
                    }
                    passOver(script.line()); // the trigger has outlived a column, and was broken in the cluster too
                }
            }
            connection.execute("COMMIT");
        }
        return passedOver == 0
                ? Optional.empty()
                : Optional.of(passedOver
                        + (trusted ? " invalid triggers" : " statements about accounts, settings or system tables")
                        + " were passed over," + " the first of them on the lines " + passedOverLines + ".");
    }

    private void passOver(long line) {
        if (passedOver++ < MAX_LINES_TOLD) {
            passedOverLines.add(line);
        }
    }

    private BulkConnection connect() throws IOException {
        EngineAccess access = engine.access();
        if (trusted) {
            return BulkConnection.open(access);
        }
        Credentials account = engine.addAccount(USER, "ALL");
        String to = " ON *.* TO " + defaultDefiner().quoted();
        try {
            engine.execute("GRANT /*M!100502 SET USER */ /*!80200 SET_ANY_DEFINER */" + to);
        } catch (EngineException e) {
            if (e.errorCode() != SYNTAX) {
                throw e;
            }
            engine.execute("GRANT SET_USER_ID" + to); // its name before MySQL 8.2
        }
        return BulkConnection.open(new InetSocketAddress(access.host(), access.port()), account, Map.of());
    }

    private boolean admit(Spool statement, long line) throws IOException {
        String head = statement.head(HEAD_BYTES);
        if (DumpRules.addsRows(head) && !inSystem) {
            return true;
        }
        inSystem = !trusted && DumpRules.inSystem(head, inSystem);
        if (!trusted && DumpRules.passesOver(head, inSystem)) {
            passOver(line);
            return false;
        }
        Optional<String> refusal = statement.size() > MAX_DEFINITION_BYTES
                ? Optional.of("only INSERT and REPLACE may be longer than 2 MB")
                : DumpRules.refusal(statement.head(MAX_DEFINITION_BYTES));
        if (!trusted && refusal.isPresent()) {
            throw new DumpException("line " + line + ": " + refusal.get());
        }
        Account.definerOf(head).ifPresent(engine::addDefiner);
        return true;
    }

    /** The default database is made only if a statement needs one. */
    private static Optional<OkPacket> execute(BulkConnection connection, Spool statement, String database)
            throws IOException {
        try {
            return connection.execute(statement.read(0), statement.size(), "a statement of the dump");
        } catch (EngineException e) {
            if (e.errorCode() != NO_DATABASE || database.isEmpty()) {
                throw e;
            }
            connection.execute("CREATE DATABASE IF NOT EXISTS " + Quoting.name(database));
            connection.execute("USE " + Quoting.name(database));
            return execute(connection, statement, "");
        }
    }

    private static IOException failure(EngineException refusal, long line) {
        int code = refusal.errorCode();
        String message = "line " + line + ": error " + code + ": "
                + Objects.requireNonNullElse(refusal.getCause(), refusal).getMessage()
                + (code == NO_DATABASE ? "; name a database when you upload the dump" : "");
        return code == 0 || OF_THE_MACHINE.contains(code)
                ? new IOException(message, refusal)
                : new DumpException(message, refusal);
    }
}
