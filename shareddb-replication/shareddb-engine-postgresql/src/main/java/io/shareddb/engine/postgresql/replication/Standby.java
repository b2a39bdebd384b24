package io.shareddb.engine.postgresql.replication;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.log.history.ReadableHistory;

/**
 * The engine that a relay serves, and the source of its WAL.
 *
 * @param threadName the name of the relay's threads
 * @param systemId the engine's system identifier, which the relay must report as its own
 */
record Standby(
        String threadName,
        ReadableHistory history,
        WalDirectory wal,
        long systemId,
        EngineVersion version,
        ReplayProgress progress) {}
