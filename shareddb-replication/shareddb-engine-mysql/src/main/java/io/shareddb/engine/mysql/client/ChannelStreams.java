package io.shareddb.engine.mysql.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.log.io.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;

/** Blocking streams that pass through an embedded channel, whose handlers encrypt the bytes. Not thread-safe. */
final class ChannelStreams extends BulkInputStream {
    private final Socket socket;
    private final EmbeddedChannel channel;
    private final byte[] received = new byte[16 << 10];
    private ByteBuf decoded = Unpooled.EMPTY_BUFFER;

    /** Connects both. The channel gets plain heap buffers, so closing the socket frees all resources. */
    ChannelStreams(Socket socket, EmbeddedChannel channel) {
        this.socket = socket;
        this.channel = channel;
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
    }

    /** Sends the channel's output, and then waits for its next input. */
    void exchange() throws IOException {
        send();
        int length = socket.getInputStream().read(received);
        if (length < 0 || !channel.isOpen()) {
            throw new EOFException("the engine closed the connection");
        }
        channel.writeInbound(Unpooled.copiedBuffer(received, 0, length));
    }

    private void send() throws IOException {
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            part.readBytes(socket.getOutputStream(), part.readableBytes());
        }
    }

    @Override
    protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
        while (!decoded.isReadable()) {
            if (channel.inboundMessages().isEmpty()) {
                exchange();
            } else {
                decoded = channel.readInbound();
            }
        }
        int count = Math.min(length, decoded.readableBytes());
        decoded.readBytes(buffer, offset, count);
        return count;
    }

    void write(byte[] bytes, int length) throws IOException {
        channel.writeOutbound(Unpooled.wrappedBuffer(bytes, 0, length));
        send();
    }
}
