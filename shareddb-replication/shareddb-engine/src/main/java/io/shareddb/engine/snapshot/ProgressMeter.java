package io.shareddb.engine.snapshot;

import java.util.HashMap;
import java.util.Map;

/** Estimates the progress of a snapshot from the estimated table sizes and the number of rows copied. Thread-safe. */
public final class ProgressMeter {
    /** The highest fraction that is reported for an unfinished table. */
    private static final double ALMOST = 0.99;

    private static final class Open {
        private final TableSize size;
        private long rows;

        Open(TableSize size) {
            this.size = size;
        }

        double bytes() {
            double part = size.rows() == 0 ? 0 : Math.min(ALMOST, (double) rows / size.rows());
            return part * size.bytes();
        }
    }

    private final Map<Integer, Open> open = new HashMap<>(); // Guarded by this.
    private long bytesEstimated; // Guarded by this.
    private double bytesDone; // Guarded by this.
    private long rows; // Guarded by this.

    /** Resets the meter when a snapshot starts or restarts. */
    public synchronized void begin(long allBytesEstimated) {
        open.clear();
        bytesEstimated = allBytesEstimated;
        bytesDone = 0;
        rows = 0;
    }

    /** Records that the rows of a table are about to be copied. */
    public synchronized void table(int id, TableSize size) {
        open.put(id, new Open(size));
    }

    /** Records that {@code count} more rows of a table were copied. */
    public synchronized void rows(int id, long count) {
        rows += count;
        Open table = open.get(id);
        if (table != null) {
            table.rows += count;
        }
    }

    /** Records that all rows of a table were copied. */
    public synchronized void tableEnd(int id) {
        Open table = open.remove(id);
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
        double done = bytesDone;
        for (Open table : open.values()) {
            done += table.bytes();
        }
        return bytesEstimated <= 0 ? 0 : Math.min(100, 100 * done / bytesEstimated);
    }
}
