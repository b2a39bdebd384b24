package io.shareddb.proxy.stats;

/**
 * Defines histogram buckets for durations from 1 µs to 71 minutes. There are four buckets per doubling, so a percentile
 * is off by at most 12%. This takes a hundredth of the memory of an exact histogram, which matters because each kind of
 * statement has its own. Stateless.
 */
public final class Latencies {
    private static final int SUB_BITS = 2;
    private static final int SUB_BUCKETS = 1 << SUB_BITS;
    private static final int MAX_BITS = 32;

    /** The number of buckets. */
    public static final int BUCKETS = (MAX_BITS - SUB_BITS + 1) * SUB_BUCKETS;

    private Latencies() {}

    /** Returns the index of the bucket for {@code micros}. */
    static int bucket(long micros) {
        if (micros < SUB_BUCKETS) {
            return (int) Math.max(0, micros);
        }
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros);
        int bucket =
                (exponent - SUB_BITS + 1) * SUB_BUCKETS + (int) (micros >>> (exponent - SUB_BITS) & SUB_BUCKETS - 1);
        return Math.min(bucket, BUCKETS - 1);
    }

    /** Returns the exclusive upper bound of {@code bucket}, in microseconds. */
    public static long upperBoundMicros(int bucket) {
        if (bucket < SUB_BUCKETS) {
            return bucket + 1L;
        }
        int exponent = bucket / SUB_BUCKETS + SUB_BITS - 1;
        return (SUB_BUCKETS + bucket % SUB_BUCKETS + 1L) << (exponent - SUB_BITS);
    }

    /** Returns the midpoint of {@code bucket}, in microseconds. */
    public static double midpointMicros(int bucket) {
        return ((bucket == 0 ? 0 : upperBoundMicros(bucket - 1)) + upperBoundMicros(bucket)) / 2.0;
    }
}
