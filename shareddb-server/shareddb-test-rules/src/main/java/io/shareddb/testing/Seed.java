package io.shareddb.testing;

import java.security.SecureRandom;

/** Chooses the seed of a random test. The seed is fixed in every tier except {@code -Psoak}. Thread-safe. */
public final class Seed {
    private static final String PROPERTY = "shareddb.test.seed";

    /** The seed for a whole soak run, so that a single property can reproduce the run. */
    private static final long SOAK_SEED = new SecureRandom().nextInt(1_000_000_000);

    private Seed() {}

    /**
     * Prints and returns the seed. It is {@code shareddb.test.seed} if that is set, a random seed under {@code -Psoak},
     * and {@code defaultSeed} otherwise.
     */
    public static long of(long defaultSeed) {
        long seed = Long.getLong(PROPERTY, Depth.current().isLong() ? SOAK_SEED : defaultSeed);
        System.out.println("Repeat this test with -D" + PROPERTY + "=" + seed);
        return seed;
    }
}
