package io.shareddb.engine.history.outcome;

import io.shareddb.log.history.LogHistory;

/**
 * One generation of an epoch. Once its leader accepts writes, no more transactions of earlier generations can reach the
 * log.
 */
public record EpochGeneration(long epoch, long number) {
    /** A value that precedes all generations. */
    public static final EpochGeneration NONE = new EpochGeneration(0, 0);

    /** Returns the latest generation that {@code history} has. */
    public static EpochGeneration current(LogHistory history) {
        return history.generation(EpochGeneration::new);
    }

    public boolean follows(EpochGeneration other) {
        return epoch == other.epoch ? number > other.number : epoch > other.epoch;
    }
}
