package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.shareddb.log.NodeId;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles an inbound connection. It validates the {@link Hello} and passes all later frames to the receiver. Event loop
 * only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, and the close future reports that.
final class InboundHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** Observes the life cycle of inbound connections. Called on the event loop. */
    interface Events {
        /** Reports that {@code peer} has sent a valid {@link Hello}. */
        void onOpened(NodeId peer, Channel channel);

        /**
         * Reports an error just before the channel is closed. {@code peer} describes the other end for log messages.
         */
        void onFailure(Channel channel, String peer, Throwable cause);
    }

    private final String cluster;
    private final NodeId self;
    private final FrameDecoder decoder;
    private final LogTransport.Receiver receiver;
    private final Events events;
    private @Nullable NodeId peer;

    InboundHandler(String cluster, NodeId self, FrameDecoder decoder, LogTransport.Receiver receiver, Events events) {
        this.cluster = cluster;
        this.self = self;
        this.decoder = decoder;
        this.receiver = receiver;
        this.events = events;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> {
                            if (peer == null) {
                                context.close();
                            }
                        },
                        Hello.TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        NodeId from = peer;
        if (from == null) {
            peer = acceptHello(context, Hello.read(frame));
        } else {
            receiver.onFrame(from, frame);
        }
    }

    private NodeId acceptHello(ChannelHandlerContext context, Hello hello) {
        if (!hello.cluster().equals(cluster) || !hello.to().equals(self)) {
            throw new IllegalArgumentException("the peer expects node " + hello.to() + " of cluster '" + hello.cluster()
                    + "', but this is node " + self + " of cluster '" + cluster + "'");
        }
        decoder.raiseLimit(LogTransport.MAX_FRAME_BYTES);
        events.onOpened(hello.from(), context.channel());
        context.writeAndFlush(Hello.responseFrame());
        return hello.from();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (peer != null) {
            receiver.onBatchEnd();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        events.onFailure(context.channel(), peer == null ? "a peer" : "node " + peer, cause);
        context.close();
    }
}
