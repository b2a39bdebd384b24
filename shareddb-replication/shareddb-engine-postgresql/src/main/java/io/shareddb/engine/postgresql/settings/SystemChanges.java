package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.postgresql.catalog.RowAccess;
import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.settings.EngineSetting;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Executes {@code ALTER SYSTEM} for the whole cluster, with PostgreSQL's privileges and errors. Thread-safe. */
public record SystemChanges(PostgresConfigurator configurator, PostgresServer server) {
    private static final String DENIED = "42501";
    private static final String IS_ADMINISTRATOR = "SELECT FROM pg_roles WHERE rolname = ?::name AND ("
            + RowAccess.IS_ADMINISTRATOR + " OR rolname = '" + PostgresServer.CLUSTER_ROLE + "')";
    private static final String HAS_PRIVILEGE =
            "SELECT FROM pg_roles WHERE rolname = ?::name AND has_parameter_privilege(oid, ?, 'ALTER SYSTEM')";

    /** Implements {@link PostgresServer#alterSystem}. */
    public void execute(AlterSystem statement, String role, String author) throws SQLException {
        authorize(statement, role);
        try {
            Map<String, Optional<String>> changes = changesOf(statement);
            if (!changes.isEmpty()) {
                configurator.cluster().change(changes, author);
            }
        } catch (ProblemException e) {
            throw new SQLException(e.problem().detail(), sqlStateOf(e.problem()), e);
        } catch (EngineException e) {
            throw new SQLException(e.getMessage(), "57P03", e);
        }
    }

    private void authorize(AlterSystem statement, String role) throws SQLException {
        try (Connection operator = server.operatorConnection()) {
            if (exists(operator, IS_ADMINISTRATOR, role)) {
                return;
            }
            String name = statement
                    .name()
                    .orElseThrow(() -> new SQLException("permission denied to perform ALTER SYSTEM RESET ALL", DENIED));
            if (!exists(operator, HAS_PRIVILEGE, role, name)) {
                throw new SQLException("permission denied to set parameter \"" + name + "\"", DENIED);
            }
        }
    }

    private static boolean exists(Connection operator, String query, Object... parameters) throws SQLException {
        return Sql.column(operator, "SELECT EXISTS (" + query + ")", parameters).contains("t");
    }

    private Map<String, Optional<String>> changesOf(AlterSystem statement) throws SQLException {
        Map<String, Optional<String>> changes = new TreeMap<>();
        Map<String, String> stored = configurator.cluster().values().cluster();
        if (statement.name().isEmpty()) {
            stored.keySet().forEach(name -> changes.put(name, Optional.empty()));
            return Map.copyOf(changes);
        }
        String name = statement.name().get();
        if (statement.value().isPresent() || !stored.containsKey(name)) {
            EngineSetting setting = configurator
                    .find(name)
                    .orElseThrow(
                            () -> new SQLException("unrecognized configuration parameter \"" + name + "\"", "42704"));
            if (!setting.refusal().isEmpty()) {
                throw new SQLException("Shared DB refuses to change " + name + ": " + setting.refusal(), DENIED);
            }
        }
        return Map.of(name, statement.value());
    }

    private static String sqlStateOf(Problem problem) {
        return switch (problem.status()) {
            case 400 -> "22023";
            case 503 -> problem.code().equals("outcome-unknown") ? "58000" : "57P03";
            default -> "55000";
        };
    }
}
