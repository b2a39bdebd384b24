package io.shareddb.log.io;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets a connection whose retransmissions, or probes of a full window, stay unanswered. The kernel counts them and
 * receives the answers, so a pause of either process does not count. Event loop only.
 *
 * <p>The socket option {@code TCP_USER_TIMEOUT} cannot replace this class, because it also ends a connection whose
 * receiver answers every probe but does not read.
 *
 * @see <a href="https://man7.org/linux/man-pages/man7/tcp.7.html">tcp(7), TCP_INFO</a>
 */
final class RetransmissionWatch extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(RetransmissionWatch.class);
    private static final int CHECKS_PER_LIMIT = 8;

    /** The probes of a full window can be minutes apart, and the answer to the latest one may be on its way. */
    private static final int MIN_UNANSWERED = 2;

    private final EpollSocketChannel channel;
    private final long limitMillis;
    private final EpollTcpInfo info = new EpollTcpInfo();
    private @Nullable Future<?> checks;
    private int lastUnanswered;
    private int silentChecks;

    RetransmissionWatch(EpollSocketChannel channel, Duration limit) {
        this.channel = channel;
        this.limitMillis = limit.toMillis();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        start();
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        start();
        context.fireChannelRegistered();
    }

    /** Stops the checks, because the channel has closed or moves to another event loop. */
    @Override
    public void channelUnregistered(ChannelHandlerContext context) {
        if (checks != null) {
            checks.cancel(false);
            checks = null;
        }
        context.fireChannelUnregistered();
    }

    private void start() {
        if (checks == null) {
            long millis = limitMillis / CHECKS_PER_LIMIT;
            checks = channel.eventLoop().scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        if (!channel.isActive()) {
            return; // An attempt to connect has its own timeout.
        }
        channel.tcpInfo(info);
        int unanswered = info.retransmits() + info.probes(); // An acknowledgement resets the kernel's counters.
        silentChecks = unanswered > 0 && unanswered >= lastUnanswered ? silentChecks + 1 : 0;
        lastUnanswered = unanswered;
        if (silentChecks >= CHECKS_PER_LIMIT && unanswered >= MIN_UNANSWERED) {
            log.info("closing a silent connection: peer={} limit={}ms", channel.remoteAddress(), limitMillis);
            channel.config().setSoLinger(0); // The kernel would otherwise deliver the unsent data much later.
            channel.unsafe().close(channel.voidPromise()); // A TLS handler would first send its own last message.
        }
    }
}
