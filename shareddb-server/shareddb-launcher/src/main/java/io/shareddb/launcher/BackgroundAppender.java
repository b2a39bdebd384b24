package io.shareddb.launcher;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import org.slf4j.LoggerFactory;

/**
 * Writes log messages on a background thread, and never makes the caller wait. While the output is blocked, the
 * appender drops the messages that exceed its queue, and later reports their number. Thread-safe.
 */
final class BackgroundAppender extends AsyncAppender {
    /** Typical messages take a few megabytes at this limit. */
    static final int MAX_QUEUED_MESSAGES = 8192;

    private long dropped; // guarded by this

    /** Returns a started appender that owns {@code output}, which must have been started. */
    static Appender<ILoggingEvent> around(Appender<ILoggingEvent> output) {
        BackgroundAppender appender = new BackgroundAppender();
        appender.setContext((LoggerContext) LoggerFactory.getILoggerFactory());
        appender.setQueueSize(MAX_QUEUED_MESSAGES);
        appender.setDiscardingThreshold(0);
        appender.setNeverBlock(true);
        appender.addAppender(output);
        appender.start();
        return appender;
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        if (getRemainingCapacity() < 2) { // A report may precede the message.
            dropped++;
            return;
        }
        if (dropped > 0) {
            super.append(reportOfDrops());
            dropped = 0;
        }
        super.append(event);
    }

    private synchronized ILoggingEvent reportOfDrops() {
        return new LoggingEvent(
                BackgroundAppender.class.getName(),
                ((LoggerContext) getContext()).getLogger(BackgroundAppender.class),
                Level.WARN,
                "dropped " + dropped + " messages, because the output of the log was blocked",
                null,
                new Object[0]);
    }
}
