package io.shareddb.log.transport;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/**
 * An event loop of the log's transport. It uses epoll if Netty's native library is available, and NIO otherwise.
 *
 * <p>The loop uses Netty's standard I/O handlers, so callers can register their own channels on {@link
 * NettyLogTransport#loop()}. They select the channel class with {@link IoEventLoopGroup#isIoType}.
 */
final class LogEventLoop extends SingleThreadIoEventLoop {
    private static final boolean EPOLL = Epoll.isAvailable();

    private LogEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory factory) {
        super(group, executor, factory);
    }

    /** Creates a group of one loop, which runs on a daemon thread. */
    static EventLoopGroup newGroup(String threadName) {
        IoHandlerFactory handlers = EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), handlers) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... unused) {
                return new LogEventLoop(this, executor, factory);
            }
        };
    }

    static Class<? extends ServerChannel> serverChannel() {
        return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    static Class<? extends Channel> clientChannel() {
        return EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /**
     * Closes the loop's channels on every shutdown. Netty 4.2 skips that if a shutdown without a quiet period begins
     * during a task, which leaks the sockets and their buffers.
     */
    @Override
    protected boolean confirmShutdown() {
        if (!isShuttingDown()) {
            return false;
        }
        ioHandler().prepareToDestroy();
        return super.confirmShutdown();
    }
}
