package io.shareddb.proxy.mysql.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.shareddb.proxy.mysql.session.ProxySession;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Turns the exceptions that the proxy only logs into violations. A session that fails in this way closes its
 * connection, which a client cannot tell from a true loss.
 */
final class UnexpectedLogs extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger sessions = (Logger) LoggerFactory.getLogger(ProxySession.class);
    private final @Nullable Level formerLevel = sessions.getLevel();
    private final Thread thread = Thread.currentThread();
    private final Scheduler scheduler;

    UnexpectedLogs(Scheduler scheduler) {
        this.scheduler = scheduler;
        start();
        root.addAppender(this);
        sessions.setLevel(Level.DEBUG); // A session logs only its failures, at this level.
    }

    @Override
    protected void append(ILoggingEvent event) {
        boolean failure = event.getLoggerName().equals(sessions.getName()) || event.getThrowableProxy() != null;
        // A write to a closed socket fails in the same way.
        if (failure
                && Thread.currentThread() == thread
                && !event.getFormattedMessage().contains("ClosedChannel")) {
            scheduler.require(
                    false, () -> event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    }

    @Override
    public void close() {
        sessions.setLevel(formerLevel);
        root.detachAppender(this);
    }
}
