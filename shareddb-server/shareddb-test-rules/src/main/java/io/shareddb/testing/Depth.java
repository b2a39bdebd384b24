package io.shareddb.testing;

import java.util.Locale;

/** The amount of work that repetitive tests do in this run. The Maven profile sets {@code shareddb.test.depth}. */
public enum Depth {
    /** The default, as in {@code mvn verify}. */
    SHORT,
    /** The depth of {@code -Pfull}. */
    FULL,
    /** The depth of {@code -Psoak}. */
    SOAK;

    /** Returns the depth of this run. */
    public static Depth current() {
        return valueOf(System.getProperty("shareddb.test.depth", "short").toUpperCase(Locale.ROOT));
    }

    /** Returns the number of rounds for this run, unless the system property {@code property} overrides it. */
    public static int rounds(String property, int whenShort, int whenFull, int whenSoak) {
        return Integer.getInteger(
                property,
                switch (current()) {
                    case SHORT -> whenShort;
                    case FULL -> whenFull;
                    case SOAK -> whenSoak;
                });
    }

    /**
     * Returns the number of rounds for a test that does more only under {@code -Psoak}. See {@link #rounds(String, int,
     * int, int)}.
     */
    public static int rounds(String property, int defaultRounds, int whenSoak) {
        return rounds(property, defaultRounds, defaultRounds, whenSoak);
    }
}
