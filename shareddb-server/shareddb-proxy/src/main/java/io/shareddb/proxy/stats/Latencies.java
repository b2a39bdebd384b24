package io.shareddb.proxy.stats;

/**
 * Buckets for durations of 1 µs to 71 minutes, four to each doubling, so that a percentile is at most 12% off: a
 * hundredth of what an exact histogram takes, since there is one for each kind of statement. Stateless.
 */
public final class Latencies {
    private static final int SUB_BITS = 2;
    private static final int SUB_BUCKETS = 1 << SUB_BITS;
    private static final int MAX_BITS = 32;

    /** How many buckets there are. */
    public static final int BUCKETS = (MAX_BITS - SUB_BITS + 1) * SUB_BUCKETS;

    private Latencies() {}

    /** The bucket for {@code micros}. */
    static int bucket(long micros) {
        if (micros < SUB_BUCKETS) {
            return (int) Math.max(0, micros);
        }
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros);
        int bucket =
                (exponent - SUB_BITS + 1) * SUB_BUCKETS + (int) (micros >>> (exponent - SUB_BITS) & SUB_BUCKETS - 1);
        return Math.min(bucket, BUCKETS - 1);
    }

    /** The first duration that is too long for {@code bucket}, in microseconds. */
    public static long end(int bucket) {
        if (bucket < SUB_BUCKETS) {
            return bucket + 1L;
        }
        int exponent = bucket / SUB_BUCKETS + SUB_BITS - 1;
        return (SUB_BUCKETS + bucket % SUB_BUCKETS + 1L) << (exponent - SUB_BITS);
    }

    /** What those in {@code bucket} took, roughly, in microseconds. */
    public static double middle(int bucket) {
        return ((bucket == 0 ? 0 : end(bucket - 1)) + end(bucket)) / 2.0;
    }
}
