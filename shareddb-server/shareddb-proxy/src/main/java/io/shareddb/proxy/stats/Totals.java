package io.shareddb.proxy.stats;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What the executions of one digest add up to, over some time.
 *
 * @param database the default one of the sessions; null if they had several, or none
 * @param micros all durations together
 * @param leader how many the leader executed
 * @param fullScans how many found no index
 * @param latencies how many ended in each bucket of {@link Latencies}, from {@code firstBucket} on
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares it
public record Totals(
        @Nullable String database,
        long micros,
        long errors,
        long leader,
        long fullScans,
        long rowsSent,
        long rowsChanged,
        int firstBucket,
        long[] latencies) {
    /** Of nothing. */
    public static final Totals NONE = new Totals(null, 0, 0, 0, 0, 0, 0, 0, new long[0]);

    /** How many executions there were. */
    public long count() {
        long count = 0;
        for (long bucket : latencies) {
            count += bucket;
        }
        return count;
    }

    /** By bucket, from the first one on. */
    public long[] allLatencies() {
        long[] all = new long[Latencies.BUCKETS];
        System.arraycopy(latencies, 0, all, firstBucket, latencies.length);
        return all;
    }

    /** Both together. */
    public Totals plus(Totals other) {
        if (latencies.length == 0) {
            return other;
        }
        if (other.latencies.length == 0) {
            return this;
        }
        long[] all = allLatencies();
        for (int i = 0; i < other.latencies.length; i++) {
            all[other.firstBucket + i] += other.latencies[i];
        }
        return of(
                database != null && database.equals(other.database) ? database : null,
                micros + other.micros,
                errors + other.errors,
                leader + other.leader,
                fullScans + other.fullScans,
                rowsSent + other.rowsSent,
                rowsChanged + other.rowsChanged,
                all);
    }

    /** @param all by bucket, from the first one on */
    static Totals of(
            @Nullable String database,
            long micros,
            long errors,
            long leader,
            long fullScans,
            long rowsSent,
            long rowsChanged,
            long[] all) {
        int first = 0;
        int end = all.length;
        while (first < end && all[first] == 0) {
            first++;
        }
        while (end > first && all[end - 1] == 0) {
            end--;
        }
        long[] used = Arrays.copyOfRange(all, first, end);
        return new Totals(database, micros, errors, leader, fullScans, rowsSent, rowsChanged, first, used);
    }
}
