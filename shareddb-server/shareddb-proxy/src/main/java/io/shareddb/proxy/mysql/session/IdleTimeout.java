package io.shareddb.proxy.mysql.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the idle limits of a session. An idle session first releases its backends and is later disconnected. A
 * client that does not read its response is disconnected too. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure to close the channel is harmless.
final class IdleTimeout {
    private static final Logger log = LoggerFactory.getLogger(IdleTimeout.class);

    /**
     * Extends the time before backends are released, because the client may still query the last statement's warnings
     * or error.
     */
    private static final int DIAGNOSTICS_FACTOR = 6;

    /**
     * Timeouts up to this length get their own timer. The periodic check of all sessions is frequent enough for longer
     * ones.
     */
    private static final Duration SHORT = Duration.ofMinutes(1);

    private static final Duration PRESSED = Duration.ofMillis(100);

    private final Session session;
    private final CommandExecutor executor;

    private long stuckSinceNanos;
    private long stuckBytes = -1;
    private Optional<Duration> global = Optional.empty(); // The global value when the session started.
    private @Nullable Future<?> timer;
    private boolean watched; // True while a check of the session's own timeout is scheduled.

    IdleTimeout(Session session, CommandExecutor executor) {
        this.session = session;
        this.executor = executor;
    }

    /** Initializes the timeout when the session starts or is reset. */
    void startOver(SessionDefaults defaults) {
        boolean interactive = session.capabilities().has(Capability.INTERACTIVE);
        global =
                (interactive ? defaults.interactiveTimeout() : defaults.waitTimeout()).filter(any -> !session.isPeer());
        watch();
    }

    /** Returns the session's {@code wait_timeout}, or empty if it has the engine's default value. */
    private Optional<Duration> waitTimeout() {
        Optional<Duration> own = session.state().journal().waitTimeout();
        return own.isPresent() ? own : global;
    }

    /**
     * Marks the session as idle after a response has been sent, and starts the timer if the session has a short
     * timeout.
     */
    void answered() {
        session.client().active();
        watch();
    }

    private void watch() {
        if (!watched && waitTimeout().filter(IdleTimeout::isShort).isPresent()) {
            watched = true;
            watchIn(waitTimeout().orElseThrow());
        }
    }

    private static boolean isShort(Duration limit) {
        return limit.compareTo(SHORT) <= 0;
    }

    private void watchIn(Duration delay) {
        timer = session.channel()
                .eventLoop()
                .schedule(this::lookAtOwnLimit, delay.toMillis() + 1, TimeUnit.MILLISECONDS);
    }

    /** Cancels the timer, which would otherwise keep the closed session in memory. */
    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void lookAtOwnLimit() {
        long now = System.nanoTime();
        look(now, false);
        Optional<Duration> limit = waitTimeout().filter(IdleTimeout::isShort);
        watched = !session.isClosed() && limit.isPresent();
        if (watched) {
            Duration left = limit.get().minusNanos(now - session.client().lastActivityNanos());
            watchIn(left.isNegative() || left.isZero() ? limit.get() : left);
        }
    }

    /**
     * Checks the timeouts, and releases the backends or disconnects the client if one has expired.
     *
     * @param pressed whether other sessions are waiting for engine connections
     */
    void look(long nowNanos, boolean pressed) {
        ProxyConfig.Times times = session.context().config().times();
        if (session.isClosed()) {
            return;
        }
        if (stuckNanos(nowNanos) > times.slowReader().toNanos()) {
            session.context().metrics().slowReaders.increment();
            log.debug("session {} is cut: its client does not read", session.id());
            session.channel().close();
            return;
        }
        if (holdsMemoryOfOthers(times.slowReader(), nowNanos)) {
            log.debug("session {} is cut: its client does not send the rest of a command", session.id());
            session.channel().close();
            return;
        }
        if (executor.isBusy() || session.login().isEmpty()) {
            return;
        }
        long idleNanos = nowNanos - session.client().lastActivityNanos();
        if (idleNanos > limit(times).toNanos()) {
            session.context().metrics().idleCuts.increment();
            log.debug(
                    "session {} was idle for {} ms",
                    session.id(),
                    Duration.ofNanos(idleNanos).toMillis());
            hangUp();
        } else if (idleNanos > restAfter(times, pressed).toNanos()) {
            executor.rest();
        }
    }

    private boolean holdsMemoryOfOthers(Duration limit, long nowNanos) {
        return executor.isBusy()
                ? executor.active()
                        .longStatement()
                        .filter(statement -> statement.blocksOthersLongerThan(limit, nowNanos))
                        .isPresent()
                : session.memory().blocksOthersLongerThan(limit, nowNanos);
    }

    /** Returns the session's own idle timeout if it has one, or else the configured default. */
    private Duration limit(ProxyConfig.Times times) {
        boolean interactive = session.capabilities().has(Capability.INTERACTIVE);
        return waitTimeout().orElse(interactive ? times.interactiveIdle() : times.idle());
    }

    private Duration restAfter(ProxyConfig.Times times, boolean pressed) {
        if (session.state().diagnosed()) {
            return times.engineIdle().multipliedBy(DIAGNOSTICS_FACTOR);
        }
        return pressed && times.engineIdle().compareTo(PRESSED) > 0 ? PRESSED : times.engineIdle();
    }

    /** Returns how long the pending output to the client has not decreased, in nanoseconds. */
    private long stuckNanos(long nowNanos) {
        Channel channel = session.channel();
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long bytes = buffer == null || channel.isWritable() ? -1 : buffer.totalPendingWriteBytes();
        if (bytes < 0 || stuckBytes < 0 || bytes < stuckBytes) {
            stuckSinceNanos = nowNanos;
        }
        stuckBytes = bytes;
        return nowNanos - stuckSinceNanos;
    }

    /**
     * Disconnects the idle client as the engine would: MySQL sends an error first, and MariaDB just closes the
     * connection.
     */
    private void hangUp() {
        Optional<ErrPacket> reason = session.context()
                .engine()
                .last()
                .flatMap(engine -> engine.family().sessions().idleTooLong())
                .map(words -> new ErrPacket(4031, "HY000", words));
        if (reason.isPresent()) {
            session.client().refuseAndClose(reason.get(), 0);
        } else {
            session.channel().close();
        }
    }
}
