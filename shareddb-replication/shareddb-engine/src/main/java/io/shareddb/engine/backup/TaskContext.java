package io.shareddb.engine.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.ToLongFunction;

/**
 * The context of a long-running task.
 *
 * @param directory the directory for temporary files
 * @param listener receives progress reports, at least one per megabyte
 * @param meter receives estimates from 0 to 100 for the current phase, on any thread
 */
public record TaskContext(Path directory, Listener listener, DoubleConsumer meter) {
    /** The highest percentage of unfinished work, whose size is only an estimate. */
    private static final double MAX_UNFINISHED_PERCENT = 99;

    /** Receives progress reports on any thread, and can cancel the task by throwing an exception. */
    @FunctionalInterface
    public interface Listener {
        void onProgress(String phase) throws IOException;
    }

    /** The work for one item of {@link #mapInParts}. */
    @FunctionalInterface
    public interface Part<T, R> {
        R run(T item, TaskContext part) throws IOException;
    }

    /** Creates a context that ignores percentages. */
    public TaskContext(Path directory, Listener listener) {
        this(directory, listener, percent -> {});
    }

    /** Returns a context that passes its percentages to {@code newMeter} instead. */
    public TaskContext withMeter(DoubleConsumer newMeter) {
        return new TaskContext(directory, listener, newMeter);
    }

    /** Reports the current phase of the task. */
    public void report(String phase) throws IOException {
        listener.onProgress(phase);
    }

    /**
     * Reports the current phase and its progress, in any unit.
     *
     * @param expected an estimate of the total work; 0 if it is unknown, which leaves the percentage unchanged
     */
    public void report(String phase, long done, long expected) throws IOException {
        if (expected > 0) {
            meter.accept(Math.min(MAX_UNFINISHED_PERCENT, 100.0 * done / expected));
        }
        report(phase);
    }

    /**
     * Runs {@code work} for each item in order, and returns the results. The progress of an item covers a share of this
     * context's progress that is proportional to its {@code size}.
     */
    public <T, R> List<R> mapInParts(Collection<T> items, ToLongFunction<T> size, Part<T, R> work) throws IOException {
        long[] sizes = items.stream().mapToLong(size).map(units -> units + 1).toArray(); // Empty items take time too.
        double total = 0;
        for (long units : sizes) {
            total += units;
        }
        List<R> results = new ArrayList<>();
        double done = 0;
        for (T item : items) {
            double start = done;
            double share = sizes[results.size()] / total;
            meter.accept(100 * start);
            results.add(work.run(item, withMeter(percent -> meter.accept(100 * start + share * percent))));
            done += share;
        }
        return results;
    }
}
