package io.shareddb.proxy.postgresql.sql;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.SessionOptions;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.config.Consistency;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules for statements and settings that would bypass the quorum or the operator. Stateless. */
public final class Refusals {
    /** The setting that selects a session's {@link Consistency}. */
    public static final String CONSISTENCY = SessionOptions.CONSISTENCY;

    /** The setting that makes a commit wait for the quorum. */
    public static final String SYNCHRONOUS_COMMIT = "synchronous_commit";

    /** The engine's own error for {@code ALTER SYSTEM} in a transaction block or beside other statements. */
    public static final ErrorResponse ALTER_SYSTEM_IN_BLOCK =
            ErrorResponse.error("25001", "ALTER SYSTEM cannot run inside a transaction block");

    static final ErrorResponse ALTER_SYSTEM_IN_CODE =
            ErrorResponse.error("25001", "ALTER SYSTEM cannot be executed from a function");

    private static final Set<String> ROLE_OBJECTS = Builtins.words("role user group");
    private static final Set<String> SERVER_ROLES =
            Builtins.words("pg_execute_server_program pg_read_server_files pg_write_server_files");
    private static final Set<String> REPLICATION_FUNCTIONS = Builtins.words("""
            pg_promote pg_switch_wal pg_wal_replay_pause pg_create_physical_replication_slot
            pg_copy_physical_replication_slot
            """);

    private Refusals() {}

    /** Returns whether {@code role} belongs to the cluster itself. */
    public static boolean isInternalRole(String role) {
        return role.startsWith("shareddb_");
    }

    /** Checks an assignment to the setting {@code name}, which is in lower case. Returns null if it is allowed. */
    public static @Nullable ErrorResponse ofSetting(String name, String value) {
        if (name.equals(CONSISTENCY)
                && !value.isEmpty()
                && !value.equals("default")
                && Consistency.of(value).isEmpty()) {
            return ErrorResponse.error("22023", name + ": " + value + " (expected: eventual, session, node or strong)");
        }
        return null;
    }

    /** Checks the object and its name in {@code CREATE}, {@code ALTER} or {@code DROP}. */
    static @Nullable ErrorResponse ofDefinition(Token verb, Token object, Token name) {
        return switch (verb.text() + " " + object.text()) {
            case "create tablespace" -> refuse("CREATE TABLESPACE", "its directory would exist on only one node");
            case "alter database", "drop database" ->
                name.text().equals(PostgresServer.METADATA_DATABASE)
                        ? refuse("changes to the database " + name.text(), "it belongs to the cluster")
                        : null;
            default -> null;
        };
    }

    static boolean isRoleObject(Token object) {
        return object.isAnyOf(ROLE_OBJECTS);
    }

    /** Checks a name in a statement that changes roles or their memberships. */
    static @Nullable ErrorResponse ofRole(Token name) {
        if (name.isObscure()) {
            return refuse("Unicode escapes in role names", "write the name without U&");
        }
        if (isInternalRole(name.text())) {
            return refuse("changes to the role " + name.text(), "roles named shareddb_* belong to the cluster");
        }
        return SERVER_ROLES.contains(name.text())
                ? refuse("membership in " + name.text(), "it gives access to the files of a node")
                : null;
    }

    static @Nullable ErrorResponse ofFunction(String name) {
        return REPLICATION_FUNCTIONS.contains(name) ? refuse(name + "()", "the operator controls replication") : null;
    }

    /** Creates the error for a refused statement or login. */
    public static ErrorResponse refuse(String what, String reason) {
        return ErrorResponse.error("42501", "Shared DB refuses " + what + ": " + reason);
    }
}
