package io.shareddb.log.history;

import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import java.nio.ByteBuffer;

/**
 * The parameters with which a leader opens an epoch for writes.
 *
 * @param term the leader's Raft term, which becomes the epoch number
 * @param timestampMillis the current time, in milliseconds since 1970
 * @param family the name of the engine's family
 * @param leader the leader's node ID
 * @param engineVersion the version from the engine's greeting
 * @param base the engine's position, which must be exactly the end of the committed history
 * @param format the family's description of the events' format, which the log does not interpret
 */
public record OpenEpochRequest(
        long term,
        long timestampMillis,
        String family,
        NodeId leader,
        String engineVersion,
        EnginePosition base,
        ByteBuffer format) {
    EpochHeader toHeader(long generation) {
        return new EpochHeader(
                term, generation, timestampMillis, family, leader.value(), engineVersion, base.text(), format);
    }
}
