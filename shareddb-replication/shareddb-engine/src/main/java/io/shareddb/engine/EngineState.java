package io.shareddb.engine;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.util.Optional;

/**
 * The state that an engine reports at one instant.
 *
 * @param applied the position that the engine has applied as a follower, read from its own data; on some engines it
 *     includes local transactions
 * @param originated the last local transaction in the engine's replication log, whether acknowledged or not; empty if
 *     {@code applied} covers local transactions
 * @param following whether the applier is running
 * @param followError the engine's error message if the applier has stopped
 * @param readOnly whether client writes are rejected
 */
public record EngineState(
        EnginePosition applied,
        Optional<TransactionId> originated,
        boolean following,
        Optional<String> followError,
        boolean readOnly) {}
