package io.shareddb.log.transport;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.shareddb.log.io.EventLoops;

/** Moves a connection to another event loop, which may shut down at any time. Stateless. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes a channel that it cannot register.
public final class ChannelHandover {
    private ChannelHandover() {}

    /**
     * Moves {@code channel} to {@code target}, or closes the channel if that loop has terminated. The caller must be on
     * the channel's current loop.
     *
     * @param onMoved runs on {@code target} after a successful move
     */
    public static void move(Channel channel, EventLoop target, Runnable onMoved) {
        if (target.isShuttingDown()) { // Netty notifies the handlers only if it closes a registered channel.
            channel.close();
            return;
        }
        channel.deregister().addListener(left -> {
            if (!EventLoops.tryExecute(target, () -> register(channel, target, onMoved))) {
                channel.close();
            }
        });
    }

    private static void register(Channel channel, EventLoop target, Runnable onMoved) {
        if (target.isShuttingDown()) {
            channel.close();
            return;
        }
        target.register(channel).addListener(registered -> {
            if (registered.isSuccess()) {
                onMoved.run();
            }
        });
    }
}
