package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.engine.mysql.sql.ParserSettings;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The procedure in which a {@link StandIn} runs one statement. It exists on one engine until that has applied the
 * statement, and is never logged. Not thread-safe.
 *
 * <p>The statement is the static body of the procedure, because an applier cannot call a procedure with dynamic SQL.
 * The procedure is in the statement's default database, in which the engine then resolves names.
 */
final class StandInProcedure {
    private static final int READ_ONLY_SCHEMA = 3989;
    private static final Set<Integer> UNUSABLE_DATABASE =
            Set.of(EngineErrors.UNKNOWN_DATABASE, EngineErrors.DATABASE_ACCESS_DENIED, READ_ONLY_SCHEMA);

    private final StandIn definer;
    private final LoggedStatement statement;
    private final String spareDatabase;
    private final String procedure;
    private final List<String> procedures = new ArrayList<>();
    private String database;

    /**
     * Creates an instance without changing the engine.
     *
     * @param spareDatabase holds the procedure if the default database is missing, or cannot have routines
     */
    StandInProcedure(StandIn definer, LoggedStatement statement, String spareDatabase) {
        this.definer = definer;
        this.statement = statement;
        this.spareDatabase = spareDatabase;
        this.procedure = definer.procedureName();
        this.database = statement.database().isEmpty() ? spareDatabase : statement.database();
    }

    /**
     * Creates the procedures, and returns the statement that calls them.
     *
     * @param body the statement with one character per byte
     */
    String create(BulkConnection connection, String body, Map<DdlSetting, String> settings) throws IOException {
        try {
            define(connection, statement.procedureOf(body));
        } catch (EngineException e) {
            if (!UNUSABLE_DATABASE.contains(EngineErrors.code(e))) {
                throw e;
            }
            database = spareDatabase;
            define(connection, statement.procedureOf(statement.qualify(body)));
        }
        String entry = procedure;
        if (!settings.isEmpty()) {
            entry = procedure + "_settings";
            createNamed(connection, entry, "() " + withSettings("CALL " + procedure + "()", settings));
        }
        if (!definer.privileges().mayExecuteAllIn(database)) {
            for (String name : procedures) {
                connection.execute("GRANT EXECUTE ON PROCEDURE " + name + " TO " + definer.account());
            }
        }
        return "CALL " + (database.equals(statement.database()) ? "" : spareDatabase + ".") + entry + "()";
    }

    /** A procedure keeps the {@code sql_mode} and the character set with which it was created. */
    private void define(BulkConnection connection, String definition) throws IOException {
        connection.execute("USE " + Quoting.identifier(database));
        for (String sql : ParserSettings.of(statement.event())) {
            connection.execute(sql);
        }
        try {
            createNamed(connection, procedure, definition);
        } finally {
            connection.execute("SET NAMES utf8mb4, sql_mode=''");
        }
    }

    private void createNamed(BulkConnection connection, String name, String definition) throws IOException {
        byte[] sql = ("CREATE DEFINER=" + definer.account() + " PROCEDURE " + name + definition)
                .getBytes(StandardCharsets.ISO_8859_1);
        var _ = connection.execute(new ByteArrayInputStream(sql), sql.length, "a procedure for a schema change");
        procedures.add(Quoting.qualified(database, name));
    }

    /** The applier's session is reused, so the variables are reset after a failure too. */
    private static String withSettings(String call, Map<DdlSetting, String> settings) {
        String set = assignments(settings, value -> value.matches("(?i)\\d+|TRUE|FALSE") ? value : "'" + value + "'");
        String reset = assignments(settings, _ -> "DEFAULT");
        return "BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN " + reset + "; RESIGNAL; END; " + set + "; " + call
                + "; " + reset + "; END";
    }

    private static String assignments(Map<DdlSetting, String> settings, Function<String, String> toSql) {
        return settings.entrySet().stream()
                .map(setting -> "SESSION " + setting.getKey().variable() + "=" + toSql.apply(setting.getValue()))
                .collect(Collectors.joining(", ", "SET ", ""));
    }

    /** Drops whatever has been created. */
    void drop(AdminSession session) {
        procedures.forEach(name -> session.execute("DROP PROCEDURE IF EXISTS " + name));
    }
}
