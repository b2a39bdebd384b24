package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Handles an outbound connection. It sends the {@link Hello} and, once the peer has responded, makes the channel
 * available for sending. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, and the close future reports that.
final class OutboundHandler extends SimpleChannelInboundHandler<ByteBuf> {

    private final Hello hello;
    private final Consumer<Channel> onAccepted;
    private final Consumer<Throwable> onFailure;
    private boolean accepted;

    /**
     * Creates the handler of one connection.
     *
     * @param onAccepted receives the channel when the peer has answered the {@link Hello}
     * @param onFailure receives an error just before the channel is closed
     */
    OutboundHandler(Hello hello, Consumer<Channel> onAccepted, Consumer<Throwable> onFailure) {
        this.hello = hello;
        this.onAccepted = onAccepted;
        this.onFailure = onFailure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // With TLS, the write is buffered until the peer's certificate has been verified.
        context.writeAndFlush(hello.toFrame());
        // TCP would never notice a peer's machine that dies after it has acknowledged the Hello.
        context.executor()
                .schedule(
                        () -> {
                            if (!accepted) {
                                context.close();
                            }
                        },
                        Hello.TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        if (accepted || !Hello.isResponse(frame)) {
            throw new IllegalArgumentException("unexpected frame of " + frame.readableBytes() + " bytes");
        }
        accepted = true;
        onAccepted.accept(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        onFailure.accept(cause);
        context.close();
    }
}
