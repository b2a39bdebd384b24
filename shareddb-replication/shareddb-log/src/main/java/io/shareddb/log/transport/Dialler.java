package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Our end of a connection that we dialled: Hello sent → answered → ours to send on. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which is heard of
final class Dialler extends SimpleChannelInboundHandler<ByteBuf> {
    /** The peer's machine may die after it has acknowledged the greeting, and TCP would never notice that. */
    private static final int HANDSHAKE_SECONDS = 5;

    private final Hello greeting;
    private final Consumer<Channel> onAccepted;
    private final Consumer<Throwable> onFailure;
    private boolean accepted;

    /**
     * Creates the handler of one connection.
     *
     * @param onAccepted receives the channel when the peer has answered the greeting
     * @param onFailure receives an error just before the channel is closed
     */
    Dialler(Hello greeting, Consumer<Channel> onAccepted, Consumer<Throwable> onFailure) {
        this.greeting = greeting;
        this.onAccepted = onAccepted;
        this.onFailure = onFailure;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // With TLS it waits there until the peer's certificate is found to be good.
        context.writeAndFlush(greeting.frame());
        context.executor()
                .schedule(
                        () -> {
                            if (!accepted) {
                                context.close();
                            }
                        },
                        HANDSHAKE_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        if (accepted || !Hello.isAnswer(frame)) {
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
