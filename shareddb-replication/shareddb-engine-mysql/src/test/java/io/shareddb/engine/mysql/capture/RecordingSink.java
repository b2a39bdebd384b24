package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.engine.mysql.capture.StreamDecoder.EventSink;
import io.shareddb.protocol.binlog.EventHeader;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the output of a decoder: the type of each event in hexadecimal, followed by {@code !} if an acknowledgement
 * is requested, and the bytes of the event.
 */
final class RecordingSink implements EventSink {
    final List<String> events = new ArrayList<>();
    final List<byte[]> contents = new ArrayList<>();
    private final ByteArrayOutputStream current = new ByteArrayOutputStream();
    private String currentLabel = "";

    @Override
    public void onEventStart(EventHeader header, ByteBuf head, boolean ackRequested) {
        currentLabel = Integer.toHexString(header.type()) + (ackRequested ? "!" : "");
        current.reset();
    }

    @Override
    public void onEventBytes(ByteBuf chunk) {
        current.writeBytes(ByteBufUtil.getBytes(chunk));
    }

    @Override
    public void onEventEnd() {
        events.add(currentLabel);
        contents.add(current.toByteArray());
    }
}
