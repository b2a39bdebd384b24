package io.shareddb.proxy.mysql.listener;

import java.time.Duration;

/**
 * The end of one statement, as its client saw it. Immutable.
 *
 * @param duration the time from the arrival of the statement to the end of the response, including any wait for a
 *     client that reads slowly
 */
public record StatementResult(Outcome outcome, Duration duration) {
    /** The outcome of a statement. A query with several statements has the outcome of the last one that ran. */
    public sealed interface Outcome {}

    /** The client has received a complete response without an error. A transaction may still be rolled back. */
    public record Succeeded() implements Outcome {}

    /**
     * The server, the proxy or the listener has answered with an error.
     *
     * @param code the error number
     * @param message the error's text, which may contain the client's data
     */
    public record Failed(int code, String sqlState, String message) implements Outcome {}

    /** The connection to the client or to the server has ended first, so the statement may have taken effect. */
    public record Unknown() implements Outcome {}
}
