package io.shareddb.protocol.packet;

import java.util.List;
import java.util.Optional;

/**
 * A complete response, held in memory.
 *
 * @param results the results of the statements, in order; a statement without a result set has no columns
 * @param error the error that terminated the response, if any
 */
public record Response(List<Result> results, Optional<ErrPacket> error) {
    /**
     * The result of one statement.
     *
     * @param ok the packet with the status, the affected rows and the session changes
     */
    public record Result(List<ColumnDefinition> columns, List<TextRow> rows, OkPacket ok) {
        public Result {
            columns = List.copyOf(columns);
            rows = List.copyOf(rows);
        }
    }

    public Response {
        results = List.copyOf(results);
    }

    /**
     * Returns the last result.
     *
     * @throws SqlException if the server responded with an error
     */
    public Result orThrow() {
        if (error.isPresent()) {
            throw new SqlException(error.get());
        }
        return results.get(results.size() - 1);
    }
}
