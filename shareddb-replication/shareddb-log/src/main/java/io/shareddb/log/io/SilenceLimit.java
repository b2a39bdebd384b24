package io.shareddb.log.io;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/**
 * The time after which a TCP connection ends if the other machine acknowledges nothing. Without a limit, Linux waits up
 * to two minutes between retransmissions, and gives up after a quarter of an hour.
 *
 * <p>The evidence comes from TCP itself, so it needs no message in the connection's protocol. A process that is paused
 * or reads slowly is not silent, because its kernel still answers. Keepalive probes cover a connection that has nothing
 * to send, and a {@link RetransmissionWatch} covers one with data in flight.
 */
public enum SilenceLimit {
    /** For the Raft log, which loses nothing with a connection. */
    LOG(4),

    /**
     * For connections that carry sessions, whose transactions end with them. The limit lies just beyond TCP's fifth
     * retransmission, at about 6 seconds. The sixth would keep the sessions waiting until 13 seconds.
     */
    SESSION(8),

    /** For connections that may carry hours of work, such as a reseed. */
    LONG_WORK(60);

    private static final int PROBE_INTERVAL_SECONDS = 1;

    private final int seconds;

    SilenceLimit(int seconds) {
        this.seconds = seconds;
    }

    /**
     * Limits the silence of a TCP channel, which need not be connected yet. Without epoll, the limit applies only while
     * the channel has no data in flight. Call this method once, on the channel's event loop.
     */
    public void applyTo(Channel channel) {
        if (!channel.isOpen()) {
            return;
        }
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (channel instanceof EpollSocketChannel epoll) {
            config.setOption(EpollChannelOption.TCP_KEEPIDLE, idleSeconds());
            config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_INTERVAL_SECONDS);
            config.setOption(EpollChannelOption.TCP_KEEPCNT, probes());
            channel.pipeline().addFirst(new RetransmissionWatch(epoll, Duration.ofSeconds(seconds)));
        } else {
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds());
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_INTERVAL_SECONDS);
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), probes());
        }
    }

    /** Limits the silence of a blocking socket while it has no data in flight, as when it waits for a response. */
    public void applyTo(Socket socket) throws IOException {
        socket.setKeepAlive(true);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, idleSeconds());
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_INTERVAL_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, probes());
        }
    }

    private int idleSeconds() {
        return seconds / 4;
    }

    private int probes() {
        return (seconds - idleSeconds()) / PROBE_INTERVAL_SECONDS;
    }
}
