package io.shareddb.proxy.mysql.programs;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records when logged DDL has last named each object. The statements are not parsed: each of their words counts as a
 * name, also in a string or a comment. Words with the same hash share a slot, which bounds the memory. Both
 * simplifications can only outdate too much. Thread-safe.
 */
final class SchemaChanges {
    /** The log commits DDL before the engine does, so definitions from this period are read once more. */
    static final Duration SETTLING_TIME = Duration.ofSeconds(5);

    private static final int SLOTS = 1 << 13;
    private static final Pattern CHANGES_DEFINITIONS = Pattern.compile("(?i)CREATE|ALTER|DROP|RENAME");
    /** A statement about a database does not name the objects in it. */
    private static final Set<String> DATABASE_KEYWORDS = Set.of("database", "schema");
    /** A word begins with a letter, because a name can directly follow the version of an executable comment. */
    private static final Pattern WORD = Pattern.compile("[A-Za-z][A-Za-z0-9_]*");
    /** The slot that every statement changes. It stands for the names that a search for words could miss. */
    private static final int ANY_STATEMENT = SLOTS;

    private final LongSupplier nanoTime;
    private final AtomicLongArray changedNanos = new AtomicLongArray(SLOTS + 1);
    private volatile long allChangedNanos;

    /** The objects whose definitions a check has read. Immutable. */
    static final class Reading {
        private final int[] slots;
        private final long startNanos;

        /**
         * Describes a finished check.
         *
         * @param objects the unqualified names
         * @param startNanos the time before the first query
         */
        Reading(Set<String> objects, long startNanos) {
            this.slots = objects.stream().mapToInt(SchemaChanges::slotOf).toArray();
            this.startNanos = startNanos;
        }
    }

    SchemaChanges(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.allChangedNanos = nanoTime.getAsLong();
        for (int slot = 0; slot < changedNanos.length(); slot++) {
            changedNanos.set(slot, allChangedNanos);
        }
    }

    private static int slotOf(String name) {
        return WORD.matcher(name).matches()
                ? Math.floorMod(name.toLowerCase(Locale.ROOT).hashCode(), SLOTS)
                : ANY_STATEMENT;
    }

    /** Outdates all readings. */
    void onUnknownChange() {
        allChangedNanos = nanoTime.getAsLong();
    }

    /** Outdates the readings that {@code sql} may affect. Only one thread may call this method at a time. */
    void onStatement(String sql) {
        if (!CHANGES_DEFINITIONS.matcher(sql).find()) {
            return;
        }
        long now = nanoTime.getAsLong();
        changedNanos.set(ANY_STATEMENT, now);
        for (Matcher word = WORD.matcher(sql); word.find(); ) {
            changedNanos.set(slotOf(word.group()), now);
            if (DATABASE_KEYWORDS.contains(word.group().toLowerCase(Locale.ROOT))) {
                onUnknownChange();
            }
        }
    }

    /** Returns whether the definitions of {@code reading} are still those of the engine. */
    boolean isCurrent(Reading reading) {
        long lastChangeNanos = allChangedNanos;
        for (int slot : reading.slots) {
            long nanos = changedNanos.get(slot);
            if (nanos - lastChangeNanos > 0) {
                lastChangeNanos = nanos;
            }
        }
        long delayNanos = reading.startNanos - lastChangeNanos;
        return delayNanos >= SETTLING_TIME.toNanos()
                || (delayNanos > 0 && nanoTime.getAsLong() - lastChangeNanos < SETTLING_TIME.toNanos());
    }
}
