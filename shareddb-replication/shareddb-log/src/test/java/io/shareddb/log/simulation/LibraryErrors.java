package io.shareddb.log.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.shareddb.log.segment.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Collects the errors that MicroRaft only logs when one of its tasks fails. Each thread has its own list, which it
 * shares with the threads that it starts. All other log output is discarded.
 */
public final class LibraryErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private static final ThreadLocal<List<String>> ERRORS = new InheritableThreadLocal<>() {
        @Override
        protected List<String> initialValue() {
            return new ArrayList<>();
        }
    };
    private final Logger microRaftLogger = (Logger) LoggerFactory.getLogger("io.microraft");
    private final Logger sharedDbLogger = (Logger) LoggerFactory.getLogger("io.shareddb");
    private final @Nullable Level originalLevel = sharedDbLogger.getLevel();

    public static LibraryErrors install() {
        LibraryErrors appender = new LibraryErrors();
        appender.setContext(appender.microRaftLogger.getLoggerContext());
        appender.start();
        appender.microRaftLogger.addAppender(appender);
        appender.microRaftLogger.setAdditive(false);
        appender.sharedDbLogger.setLevel(Level.OFF);
        return appender;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.ERROR) && !isInjectedFault(event.getThrowableProxy())) {

            StringBuilder text = new StringBuilder(event.getFormattedMessage());
            for (IThrowableProxy cause = event.getThrowableProxy(); cause != null; cause = cause.getCause()) {
                text.append(" <- ").append(cause.getClassName()).append(": ").append(cause.getMessage());
                if (cause.getStackTraceElementProxyArray().length > 0) {
                    text.append(' ').append(cause.getStackTraceElementProxyArray()[0]);
                }
            }
            ERRORS.get().add(text.toString());
        }
    }

    private static boolean isInjectedFault(@Nullable IThrowableProxy thrown) {
        for (IThrowableProxy cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause.getClassName().equals(MemoryDisk.Fault.class.getName())
                    || String.valueOf(cause.getMessage()).contains("the disk of the Raft log failed earlier")) {
                return true;
            }
        }
        return false;
    }

    /** Returns and clears the errors that were logged on this thread since the last call. */
    public List<String> drain() {
        List<String> errors = List.copyOf(ERRORS.get());
        ERRORS.get().clear();
        return errors;
    }

    @Override
    public void close() {
        microRaftLogger.detachAppender(this);
        microRaftLogger.setAdditive(true);
        sharedDbLogger.setLevel(originalLevel);
    }
}
