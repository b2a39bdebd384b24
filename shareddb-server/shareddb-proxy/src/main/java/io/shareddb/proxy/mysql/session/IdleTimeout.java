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
 * What follows from a session's doing nothing: it gives its connections back, its client is hung up on; and so is one
 * that does not take what it asked for. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing cannot fail in a way that matters
final class IdleTimeout {
    private static final Logger log = LoggerFactory.getLogger(IdleTimeout.class);

    /** Somebody may still ask about the last statement's warnings or error. */
    private static final int DIAGNOSTICS_FACTOR = 6;

    /** All sessions are looked at often enough for longer limits. */
    private static final Duration SHORT = Duration.ofMinutes(1);

    private static final Duration PRESSED = Duration.ofMillis(100);

    private final Session session;
    private final CommandExecutor executor;

    private long stuckSinceNanos;
    private long stuckBytes = -1;
    private Optional<Duration> global = Optional.empty(); // as the session began
    private @Nullable Future<?> timer;
    private boolean watched; // a look at the session's own limit is due

    IdleTimeout(Session session, CommandExecutor executor) {
        this.session = session;
        this.executor = executor;
    }

    /** The session begins, or begins anew. */
    void startOver(SessionDefaults defaults) {
        boolean interactive = session.capabilities().has(Capability.INTERACTIVE);
        global =
                (interactive ? defaults.interactiveTimeout() : defaults.waitTimeout()).filter(any -> !session.isPeer());
        watch();
    }

    /** Its {@code wait_timeout}, unless that is the engines' default. */
    private Optional<Duration> waitTimeout() {
        Optional<Duration> own = session.state().journal().waitTimeout();
        return own.isPresent() ? own : global;
    }

    /**
     * The client has its answer: from now on the session is idle. A short limit that it has set itself is looked at on
     * its own.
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

    /** The session has ended. Its timer would keep it in memory. */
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
     * Looks at the clock.
     *
     * @param pressed others wait for connections to the engine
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

    /** What the session itself has set, if it has. */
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

    /** How long what waits for the client has not become less. */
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

    /** As engines do it: MySQL says why, MariaDB just closes. */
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
