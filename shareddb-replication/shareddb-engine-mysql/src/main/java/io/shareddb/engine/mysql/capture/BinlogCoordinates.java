package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.binlog.SemiSyncAck;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;

/**
 * A position in an engine's binlog that can be acknowledged.
 *
 * @param file the name of the binlog file
 * @param offset the offset from the start of the file, in bytes
 */
record BinlogCoordinates(String file, long offset) {
    /** Encodes the acknowledgement of this position as a packet with sequence number 0. */
    ByteBuf encodeAcknowledgement(ByteBufAllocator allocator) {
        return PayloadEncoder.frame(allocator, new SemiSyncAck(offset, file), new SequenceCounter());
    }
}
