package io.shareddb.launcher.terminal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints rows as they come. One thread; {@link #close} prints what is left and leaves the writer open. */
public interface RowPrinter extends AutoCloseable {
    /** The next row, as many cells as there are headings; null is SQL's. */
    void row(List<@Nullable String> cells);

    @Override
    void close();
}
