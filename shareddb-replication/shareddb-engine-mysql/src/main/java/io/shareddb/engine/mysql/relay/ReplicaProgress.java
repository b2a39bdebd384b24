package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.check.DoubtfulRows;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracks the apply progress of the engine that replicates from a {@link BinlogServer}. The relay's threads call it one
 * at a time, and calls may block.
 */
public interface ReplicaProgress {
    /** Returns the connection details of the engine. */
    EngineAccess access();

    /**
     * Waits until the engine has applied everything up to {@code position}.
     *
     * @return false if the timeout expired
     * @throws EngineException if the engine cannot be queried now
     */
    boolean awaitApplied(EnginePosition position, Duration timeout);

    /** Returns whether the engine may receive transaction {@code seq} now; see {@link RelayGate#await}. */
    default boolean awaitAdmission(long seq, Duration timeout) throws InterruptedException {
        return true;
    }

    /**
     * Prepares the engine for DDL, after it has applied all earlier transactions; see
     * {@link MySqlAdministration#prepareForDdl}.
     */
    default long prepareForDdl(long variablesVersion) {
        return variablesVersion;
    }

    /**
     * Returns whether the engine may apply several transactions as one; see {@link RelayDialect#isMergeable}. That is
     * only true if nothing reads the applied transactions from the engine's own binlog.
     */
    default boolean acceptsMergedTransactions() {
        return false;
    }

    /** Returns an engine with the cluster's accounts, if this engine lacks them and skips their changes. */
    default Optional<EngineAccess> accountHolder() {
        return Optional.empty();
    }

    /** Reports a schema change that has been admitted, before the engine receives it. */
    default void beforeSending(AppliedDdl ddl) {}

    /**
     * Returns the listener for admitted row changes that the engine may not reproduce, which the relay calls before it
     * sends them. Without a listener, the relay does not look for such changes.
     */
    default Optional<Consumer<DoubtfulRows>> doubtListener() {
        return Optional.empty();
    }

    /** Reports that the engine has applied all DDL that it has received, so that the DDL can be made durable. */
    default void onDdlApplied() {}

    /** Returns whether the engine has received DDL that {@link #onDdlApplied} has not covered yet. */
    default boolean hasUnsyncedDdl() {
        return false;
    }
}
