package io.shareddb.engine.mysql.flavor;

import java.util.Optional;

/**
 * Refuses statements that would bypass the log, change settings on which replication relies, or stop the engine.
 * Stateless.
 *
 * <p>The policy prevents accidents, not attacks: it does not see dynamic SQL such as {@code PREPARE … FROM @variable}.
 * {@link SessionDialect#protectedVariables} lists the most harmful variables, which are checked separately.
 */
public interface StatementPolicy {
    /** The start of the only permitted {@code BINLOG} statement, whose sender leaves the session's identity alone. */
    String IMPORTED_ROWS = "BINLOG /* import */ '";

    /**
     * Checks one statement, or several that are separated by semicolons.
     *
     * @param sql the text as the client sent it; comments, executable comments, quoting and letter case do not hide a
     *     statement
     * @param backslashEscapes false if the session's {@code sql_mode} contains {@code NO_BACKSLASH_ESCAPES}
     * @return the reason for the refusal and an alternative, or empty if the text is allowed
     */
    Optional<Refusal> findRefusal(CharSequence sql, boolean backslashEscapes);

    /**
     * Rewrites refused text so that a full server dump can be loaded. Such a dump contains statements that would
     * overwrite the cluster's own state. Each of them is replaced with a no-op that raises a warning.
     *
     * @param database the session's default database; empty if there is none
     * @return the rewritten text, or empty if the text is still refused
     */
    Optional<String> skipReservedStatements(String sql, boolean backslashEscapes, String database);

    /**
     * The reason why a statement is refused.
     *
     * @param statement the kind of statement, for example {@code SET sql_log_bin}
     * @param reason the harm that the statement would do, and an alternative
     */
    record Refusal(String statement, String reason) {}
}
