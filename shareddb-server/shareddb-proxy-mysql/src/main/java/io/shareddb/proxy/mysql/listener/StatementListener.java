package io.shareddb.proxy.mysql.listener;

/**
 * Observes, refuses or rewrites the statements of a proxy's clients.
 *
 * <p>The proxy calls a listener from several threads at once, but in order for each session. A listener must not block,
 * because each thread serves many sessions. If {@link #onStatement} throws, the proxy logs the exception and refuses
 * the statement.
 */
@FunctionalInterface
public interface StatementListener {
    /**
     * Decides about a query or about a statement that the client prepares, before the server sees it. A query can hold
     * several statements, comments, and SQL that builds other SQL, so text matching is no substitute for privileges.
     * The protocol's commands without SQL, such as a ping or a change of database, do not reach the listener.
     */
    Decision onStatement(ClientStatement statement);

    /**
     * Observes each execution of a statement that was prepared through the binary protocol. The text is the one that
     * the server has prepared, with its placeholders, or empty if it exceeds 1 MB.
     */
    default void onExecute(ClientStatement statement) {}

    /**
     * Observes the end of each query and of each execution of a prepared statement, also after a refusal. A preparation
     * is reported only if it fails. The {@code statement} is the one that {@link #onStatement} or {@link #onExecute}
     * has received, except that a text of more than 1 MB is cut off there.
     */
    default void onResult(ClientStatement statement, StatementResult result) {}
}
