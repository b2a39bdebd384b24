package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.binlog.EventHeader;

/** Receives the events of a binlog stream. Long events arrive in chunks. Event loop only. */
interface EventSink {
    /**
     * Called at the start of an event.
     *
     * @param head the first bytes of the event, or all of a short event, with the header and without the checksum;
     *     stays the caller's
     * @param ackRequested whether the engine requests an acknowledgement for the event
     */
    void onEventStart(EventHeader header, ByteBuf head, boolean ackRequested);

    /**
     * Called with each chunk of the event in order, including the header and the checksum. The buffer stays the
     * caller's.
     */
    void onEventBytes(ByteBuf chunk);

    /** Called when the event is complete and its checksum is valid. */
    void onEventEnd();
}
