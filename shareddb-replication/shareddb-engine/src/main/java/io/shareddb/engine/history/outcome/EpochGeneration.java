package io.shareddb.engine.history.outcome;

import io.shareddb.log.archive.LogArchive;

/**
 * One generation of an epoch. Once its leader accepts writes, no more transactions of earlier generations can reach the
 * log.
 */
record EpochGeneration(long epoch, long number) {
    static EpochGeneration current(LogArchive archive) {
        return new EpochGeneration(archive.committed().epoch(), archive.generation());
    }
}
