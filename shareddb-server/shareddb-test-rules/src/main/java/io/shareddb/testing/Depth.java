package io.shareddb.testing;

import java.util.Locale;

/** The amount of work that repetitive tests do in this run. The Maven profile sets {@code shareddb.test.depth}. */
public enum Depth {
    /** The default, as in {@code mvn verify}. */
    SHORT,
    /** The depth of {@code -Pfull}. */
    FULL,
    /** The default of the searches in {@code .ci/nightly}: a tenth of {@link #SOAK}, but at least {@link #FULL}. */
    NIGHTLY,
    /** The depth of {@code -Psoak}. */
    SOAK;

    /** Returns the depth of this run. */
    public static Depth current() {
        return valueOf(System.getProperty("shareddb.test.depth", "short").toUpperCase(Locale.ROOT));
    }

    /** Returns whether this depth has time for exhaustive tests. */
    public boolean isLong() {
        return this == NIGHTLY || this == SOAK;
    }

    /** Returns the number of rounds for this run, unless the system property {@code property} overrides it. */
    public static int rounds(String property, int whenShort, int whenFull, int whenSoak) {
        return Integer.getInteger(
                property,
                switch (current()) {
                    case SHORT -> whenShort;
                    case FULL -> whenFull;
                    case NIGHTLY -> Math.max(whenFull, whenSoak / 10);
                    case SOAK -> whenSoak;
                });
    }

    /**
     * Returns the number of rounds for a test that does more only at night. See {@link #rounds(String, int, int, int)}.
     */
    public static int rounds(String property, int defaultRounds, int whenSoak) {
        return rounds(property, defaultRounds, defaultRounds, whenSoak);
    }
}
