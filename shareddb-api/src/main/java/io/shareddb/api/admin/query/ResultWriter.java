package io.shareddb.api.admin.query;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes what a statement gave in some format. One thread. */
public interface ResultWriter {
    /** Begins; no columns if the statement gave no rows. */
    void begin(List<Column> columns) throws IOException;

    /** One row, each value as the engine sent it. Returns false if there is no room for another one. */
    boolean row(List<byte @Nullable []> values) throws IOException;

    /** Ends well. What failed is never ended. */
    void end(Summary summary) throws IOException;

    /**
     * What is known afterwards.
     *
     * @param truncated there were more rows
     * @param changedRows null if the statement gave rows
     * @param insertId what the engine gave to an {@code AUTO_INCREMENT} column; null for nothing
     * @param millis from the request until the last row
     */
    record Summary(
            boolean truncated,
            @Nullable Long changedRows,
            @Nullable String insertId,
            double millis,
            SqlSession.Origin origin) {}
}
