package io.shareddb.log.io;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Creates event loops and selects the matching channel types.
 *
 * <p>The loops use Linux's epoll if Netty's native library is on the class path ({@code netty-transport-native-epoll}
 * with a classifier such as {@code linux-x86_64}), because epoll makes every wait and every packet cheaper. Otherwise,
 * or if the system property {@code io.netty.transport.noNative=true} is set, they use the JDK's selectors.
 */
public final class EventLoops {
    private EventLoops() {}

    /**
     * Creates a group of event loops that run on daemon threads.
     *
     * @param threads the number of threads, at least 1
     * @param name the prefix of the thread names
     */
    public static EventLoopGroup start(int threads, String name) {
        return new MultiThreadIoEventLoopGroup(
                threads,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... unused) {
                return new ClosingLoop(this, executor, factory);
            }
        };
    }

    /**
     * A loop that closes its channels whenever it shuts down. Netty 4.2's own loop leaves them open if a shutdown
     * without a quiet period begins during a task, which leaks the sockets and their buffers.
     */
    private static final class ClosingLoop extends SingleThreadIoEventLoop {
        ClosingLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory factory) {
            super(group, executor, factory);
        }

        @Override
        protected boolean confirmShutdown() {
            if (!isShuttingDown()) {
                return false;
            }
            ioHandler().prepareToDestroy();
            return super.confirmShutdown();
        }
    }

    /**
     * Runs {@code task} on {@code loop}, or returns false if that loop has terminated. Another thread cannot check this
     * in advance, because the loop may terminate after the check.
     */
    public static boolean tryExecute(EventLoopGroup loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Returns the server channel type for {@code loops}, which need not have been created by this class. */
    public static Class<? extends ServerChannel> serverChannel(EventLoopGroup loops) {
        return isEpoll(loops) ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the TCP client channel type for {@code loops}, which need not have been created by this class. */
    public static Class<? extends Channel> clientChannel(EventLoopGroup loops) {
        return isEpoll(loops) ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /**
     * Returns the Unix socket channel type for {@code loops}. Convert the address with {@link #addressFor} before
     * connecting.
     */
    public static Class<? extends Channel> domainClientChannel(EventLoopGroup loops) {
        return isEpoll(loops) ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class;
    }

    /**
     * Converts {@code address} to the type that channels on {@code loops} accept. The JDK and Netty's epoll transport
     * use different classes for Unix socket addresses.
     */
    public static SocketAddress addressFor(EventLoopGroup loops, SocketAddress address) {
        return address instanceof UnixDomainSocketAddress unix && isEpoll(loops)
                ? new DomainSocketAddress(unix.getPath().toString())
                : address;
    }

    /** Returns the name of the transport for log messages: {@code epoll} or {@code selectors}. */
    public static String transportName(EventLoopGroup loops) {
        return isEpoll(loops) ? "epoll" : "selectors";
    }

    private static boolean isEpoll(EventLoopGroup loops) {
        return loops instanceof IoEventLoopGroup group && group.isIoType(EpollIoHandler.class);
    }
}
