package io.shareddb.launcher.terminal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints rows as they arrive. {@link #close} prints any buffered rows and leaves the writer open. Not thread-safe. */
public interface RowPrinter extends AutoCloseable {
    /**
     * Prints or buffers the next row.
     *
     * @param cells one cell per heading; null stands for SQL {@code NULL}
     */
    void printRow(List<@Nullable String> cells);

    @Override
    void close();
}
