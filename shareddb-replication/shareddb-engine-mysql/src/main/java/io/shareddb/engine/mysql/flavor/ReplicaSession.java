package io.shareddb.engine.mysql.flavor;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.List;

/**
 * Interprets the requests of an engine that has connected as a replica, and produces the responses. Not thread-safe.
 */
public interface ReplicaSession {
    /** Returns the response to a query. */
    Reply query(String sql);

    /**
     * Returns whether this command requests the binlog stream. Neither releases {@code command} nor modifies its
     * indexes.
     */
    boolean isDumpCommand(ByteBuf command);

    /**
     * Returns the engine's position, according to the dump command and the preceding queries.
     *
     * @param command the entire payload; the caller keeps ownership
     * @throws IllegalArgumentException if the position cannot be determined
     */
    EnginePosition position(ByteBuf command);

    /** Returns the heartbeat interval that the engine requested, or zero if it needs no heartbeats. */
    Duration heartbeat();

    /** The response to a query. */
    sealed interface Reply permits Ok, Row, Refused {}

    /** An OK response. */
    record Ok() implements Reply {}

    /**
     * A result set with one row.
     *
     * @param columns the column names
     * @param values the values as text
     */
    record Row(List<String> columns, List<String> values) implements Reply {}

    /**
     * An error response.
     *
     * @param number the error number
     * @param message the message, worded as the engine would word it
     */
    record Refused(int number, String message) implements Reply {}
}
