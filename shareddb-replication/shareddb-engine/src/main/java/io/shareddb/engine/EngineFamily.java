package io.shareddb.engine;

import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.PositionCodec;

/**
 * The cluster's view of one database product. A provider has one instance for each product that it supports. Stateless
 * and thread-safe.
 */
public interface EngineFamily extends PositionCodec {
    /** Returns the name for messages, for example {@code MariaDB}. */
    String product();

    /**
     * Returns whether {@code state} shows that the engine wrote all of its transactions beyond {@code end} itself, as
     * the leader of {@code epoch}. The cluster then tries to append those transactions to the log. A family that cannot
     * capture them later returns false, and the engine is reseeded.
     *
     * @param end the end of the committed history, which lies in {@code epoch}
     */
    boolean continues(EngineState state, EnginePosition end, long epoch);

    /** Describes a transaction in one line for messages, without any user data. May read the log's files. */
    String describe(TransactionRecord transaction);
}
