package io.shareddb.engine.mysql.outcome;

import io.shareddb.log.archive.LogArchive;

/**
 * One generation of an epoch. Once its leader accepts writes, no more transactions of earlier generations can reach the
 * log.
 */
record Opening(long epoch, long number) {
    static Opening now(LogArchive archive) {
        return new Opening(archive.committed().epoch(), archive.opening());
    }
}
