package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.OutputProgress;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.state.LoginDefaults;
import io.shareddb.proxy.stats.ProxyCounter;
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
     * Timeouts up to this length get their own timer. The periodic check of all sessions is frequent enough for longer
     * ones.
     */
    private static final Duration MAX_SHORT_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RELEASE_DELAY_UNDER_PRESSURE = Duration.ofMillis(100);

    private final Session session;
    private final CommandExecutor executor;
    private final IdleReaper reaper;

    private final OutputProgress output = new OutputProgress();
    private Optional<Duration> globalTimeout = Optional.empty(); // The global value when the session started.

    private @Nullable Future<?> timer;
    private boolean timerScheduled; // True while a check of the session's own timeout is scheduled.

    IdleTimeout(Session session, CommandExecutor executor, IdleReaper reaper) {
        this.reaper = reaper;
        this.session = session;
        this.executor = executor;
    }

    /** Returns the session's {@code wait_timeout}, or empty if it has the engine's default value. */
    private Optional<Duration> waitTimeout() {
        LoginDefaults defaults = session.state().loginDefaults();
        if (defaults != null && !session.isPeer()) {
            globalTimeout = defaults.idleTimeout(session.capabilities().has(Capability.INTERACTIVE));
        }
        Optional<Duration> sessionTimeout = session.state().variables().waitTimeout();
        return sessionTimeout.isPresent() ? sessionTimeout : globalTimeout;
    }

    /**
     * Marks the session as idle after a response has been sent, and starts the timer if the session has a short
     * timeout.
     */
    void onResponseSent() {
        session.client().recordActivity();
        startTimerIfShort();
    }

    void startTimerIfShort() {
        if (!timerScheduled && waitTimeout().filter(IdleTimeout::isShort).isPresent()) {
            timerScheduled = true;
            scheduleCheck(waitTimeout().orElseThrow());
        }
    }

    private static boolean isShort(Duration timeout) {
        return timeout.compareTo(MAX_SHORT_TIMEOUT) <= 0;
    }

    private void scheduleCheck(Duration delay) {
        timer = session.channel().eventLoop().schedule(this::onTimer, delay.toMillis() + 1, TimeUnit.MILLISECONDS);
    }

    /** Cancels the timer, which would otherwise keep the closed session in memory. */
    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void onTimer() {
        long now = session.nanoTime();
        check(now, false);
        Optional<Duration> timeout = waitTimeout().filter(IdleTimeout::isShort);
        timerScheduled = !session.isClosed() && timeout.isPresent();
        if (timerScheduled) {
            Duration remaining = timeout.get().minusNanos(now - session.client().lastActivityNanos());
            scheduleCheck(remaining.isNegative() || remaining.isZero() ? timeout.get() : remaining);
        }
    }

    /**
     * Checks the timeouts, and releases the backends or disconnects the client if one has expired.
     *
     * @param underPressure whether other sessions are waiting for engine connections
     */
    void check(long nowNanos, boolean underPressure) {
        ProxyConfig.Timeouts timeouts = session.config().timeouts();
        if (session.isClosed()) {
            return;
        }
        if (output.stuckNanos(session.channel(), nowNanos)
                > timeouts.slowReader().toNanos()) {
            session.metrics().increment(ProxyCounter.SLOW_READERS_CUT);
            log.debug("closing session {}: its client does not read the response", session.id());
            session.channel().close();
            return;
        }
        if (blocksOtherSessions(timeouts.slowReader(), nowNanos)) {
            log.debug("closing session {}: its client does not send the rest of a command", session.id());
            session.channel().close();
            return;
        }
        if (executor.isBusy() || session.login().isEmpty()) {
            return;
        }
        long idleNanos = nowNanos - session.client().lastActivityNanos();
        if (idleNanos > idleTimeout(timeouts).toNanos()) {
            session.metrics().increment(ProxyCounter.IDLE_CUT);
            log.debug(
                    "session {} was idle for {} ms",
                    session.id(),
                    Duration.ofNanos(idleNanos).toMillis());
            disconnect();
        } else if (idleNanos > timeouts.engineIdle().toNanos()
                || (reaper.isShort() && idleNanos > IdleReaper.SHORTAGE_DELAY.toNanos())
                || (underPressure && idleNanos > RELEASE_DELAY_UNDER_PRESSURE.toNanos())) {
            executor.releaseBackends();
        } else if (idleNanos > IdleReaper.SHORTAGE_DELAY.toNanos()
                && session.state().warnings() == null) {
            executor.readDeferred();
        }
    }

    private boolean blocksOtherSessions(Duration timeout, long nowNanos) {
        return executor.isBusy()
                ? executor.active()
                        .longStatement()
                        .filter(statement -> statement.blocksOthersLongerThan(timeout, nowNanos))
                        .isPresent()
                : session.memory().blocksOthersLongerThan(timeout, nowNanos);
    }

    /** Returns the session's own idle timeout if it has one, or else the configured default. */
    private Duration idleTimeout(ProxyConfig.Timeouts timeouts) {
        boolean interactive = session.capabilities().has(Capability.INTERACTIVE);
        return waitTimeout().orElse(interactive ? timeouts.interactiveIdle() : timeouts.idle());
    }

    /**
     * Disconnects the idle client as the engine would: MySQL sends an error first, and MariaDB just closes the
     * connection.
     */
    private void disconnect() {
        Optional<ErrPacket> reason = session.engine()
                .lastKnown()
                .flatMap(engine -> engine.flavor().sessions().idleTimeoutMessage())
                .map(message -> new ErrPacket(4031, "HY000", message));
        if (reason.isPresent()) {
            session.client().refuseAndClose(reason.get(), 0);
        } else {
            session.channel().close();
        }
    }
}
