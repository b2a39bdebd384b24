package io.shareddb.testing;

import java.security.SecureRandom;

/** Chooses the seed of a random test. Every tier but {@code -Psoak} is repeatable. Thread-safe. */
public final class Seed {
    private static final String PROPERTY = "shareddb.test.seed";

    /** One seed serves the whole run, so that one property repeats it. */
    private static final long SOAK_SEED = new SecureRandom().nextInt(1_000_000_000);

    private Seed() {}

    /** Prints and returns {@code shareddb.test.seed} if it is set, a new seed under soak, else {@code usual}. */
    public static long of(long usual) {
        long seed = Long.getLong(PROPERTY, Depth.current() == Depth.SOAK ? SOAK_SEED : usual);
        System.out.println("Repeat this test with -D" + PROPERTY + "=" + seed);
        return seed;
    }
}
