package io.shareddb.engine.mysql.outcome;

import io.shareddb.log.archive.LogArchive;

/** One opening of an epoch. Once its leader takes writes, the log has all that it will ever get from earlier ones. */
record Opening(long epoch, long number) {
    static Opening now(LogArchive archive) {
        return new Opening(archive.committed().epoch(), archive.opening());
    }
}
