package io.shareddb.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the operator's messages to a file in the data directory, where a support bundle finds them even after a crash.
 * A node must not touch a directory that it has not claimed, so the first messages wait in memory until {@link #open}.
 * Debug messages may quote SQL, and are not copied. Thread-safe.
 */
final class RecentLog extends AppenderBase<ILoggingEvent> {
    private static final int MAX_EARLY_MESSAGES = 1000;

    private final List<ILoggingEvent> earlyMessages = new ArrayList<>(); // guarded by this
    private final Supplier<Appender<ILoggingEvent>> openFile;
    private @Nullable Appender<ILoggingEvent> file; // guarded by this

    /**
     * Creates an appender, which the caller must start.
     *
     * @param openFile returns a started appender that never blocks
     */
    RecentLog(Supplier<Appender<ILoggingEvent>> openFile) {
        this.openFile = openFile;
    }

    /** Starts to write the file, if this appender is started. Idempotent. Only one thread may call it. */
    void open() {
        if (isStarted() && !isOpen()) {
            writeTo(openFile.get()); // No lock is held while the disk may hang.
        }
    }

    private synchronized boolean isOpen() {
        return file != null;
    }

    private synchronized void writeTo(Appender<ILoggingEvent> opened) {
        earlyMessages.forEach(opened::doAppend);
        earlyMessages.clear();
        file = opened;
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        if (!event.getLevel().isGreaterOrEqual(Level.INFO)) {
            return;
        }
        if (file != null) {
            file.doAppend(event);
        } else if (earlyMessages.size() < MAX_EARLY_MESSAGES) {
            event.prepareForDeferredProcessing();
            earlyMessages.add(event);
        }
    }

    @Override
    public void stop() {
        super.stop();
        Appender<ILoggingEvent> opened;
        synchronized (this) {
            opened = file;
        }
        if (opened != null) {
            opened.stop();
        }
    }
}
