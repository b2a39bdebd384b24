package io.shareddb.engine.snapshot;

import java.util.HashMap;
import java.util.Map;

/** Estimates the progress of a snapshot from the estimated table sizes and the number of rows copied. Thread-safe. */
public final class ProgressMeter {
    /** The highest fraction that is reported for an unfinished table. */
    private static final double MAX_UNFINISHED_FRACTION = 0.99;

    private static final class TableProgress {
        private final TableSize size;
        private long rows;

        TableProgress(TableSize size) {
            this.size = size;
        }

        double bytes() {
            double fraction = size.rows() == 0 ? 0 : Math.min(MAX_UNFINISHED_FRACTION, (double) rows / size.rows());
            return fraction * size.bytes();
        }
    }

    private final Map<Integer, TableProgress> activeTables = new HashMap<>(); // Guarded by this.
    private long estimatedBytes; // Guarded by this.
    private double bytesDone; // Guarded by this.
    private long rows; // Guarded by this.

    /** Resets the meter when a snapshot starts or restarts. */
    public synchronized void begin(long estimatedTotalBytes) {
        activeTables.clear();
        estimatedBytes = estimatedTotalBytes;
        bytesDone = 0;
        rows = 0;
    }

    /** Records that the rows of a table are about to be copied. */
    public synchronized void beginTable(int id, TableSize size) {
        activeTables.put(id, new TableProgress(size));
    }

    /** Records that {@code count} more rows of a table were copied. */
    public synchronized void addRows(int id, long count) {
        rows += count;
        TableProgress table = activeTables.get(id);
        if (table != null) {
            table.rows += count;
        }
    }

    /** Records that all rows of a table were copied. */
    public synchronized void endTable(int id) {
        TableProgress table = activeTables.remove(id);
        if (table != null) {
            bytesDone += table.size.bytes();
        }
    }

    /** Returns the number of rows copied so far. */
    public synchronized long rows() {
        return rows;
    }

    /** Returns the estimated progress, from 0 to 100. */
    public synchronized double percent() {
        double bytes = bytesDone;
        for (TableProgress table : activeTables.values()) {
            bytes += table.bytes();
        }
        return estimatedBytes <= 0 ? 0 : Math.min(100, 100 * bytes / estimatedBytes);
    }
}
