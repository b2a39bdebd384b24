package io.shareddb.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.shareddb.node.config.internal.NodeConfig.LoggingConfig;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures this process to log to standard output or to a file that is rotated by size. Stateless. */
final class LoggingSetup {
    private static final String PATTERN = "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n";
    private static final String MAX_FILE_SIZE = "10MB";
    private static final int MAX_ROTATED_FILES = 3;
    private static final String MAX_RECENT_FILE_SIZE = "1MB";

    private LoggingSetup() {}

    /** Keeps libraries quiet until {@link #apply} is called. Logback's default level is DEBUG. */
    static void suppressDebugMessages() {
        ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    }

    /** Makes each thread write its own messages. */
    static void apply(LoggingConfig config) {
        apply(config, UnaryOperator.identity());
    }

    /**
     * Makes a background thread write the messages, so that a hung disk or a full pipe stops no thread of a node. The
     * caller must {@link #close} the logging.
     */
    static void applyInBackground(LoggingConfig config) {
        apply(config, BackgroundAppender::around);
    }

    private static void apply(LoggingConfig config, UnaryOperator<Appender<ILoggingEvent>> wrapper) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        OutputStreamAppender<ILoggingEvent> appender = config.file()
                .map(file -> rollingAppender(context, file, MAX_FILE_SIZE, MAX_ROTATED_FILES))
                .orElseGet(ConsoleAppender::new);
        start(appender, config.json() ? jsonEncoder() : textEncoder(), context);
        ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(wrapper.apply(appender));
        // Callers already report broken engine connections. The pool would log each one again, with a stack trace.
        context.getLogger("com.zaxxer.hikari.pool.ProxyConnection").setLevel(Level.ERROR);
        setLevel(config);
    }

    private static void start(
            OutputStreamAppender<ILoggingEvent> appender, Encoder<ILoggingEvent> encoder, LoggerContext context) {
        encoder.setContext(context);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
    }

    /**
     * Adds a copy of the messages for support bundles. The result stays inactive if the node logs to the file that a
     * bundle reads anyway.
     */
    static RecentLog keepRecentMessages(LoggingConfig config, NodeLayout layout) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        RecentLog recent = new RecentLog(() -> {
            OutputStreamAppender<ILoggingEvent> file =
                    rollingAppender(context, layout.recentLog(), MAX_RECENT_FILE_SIZE, 1);
            start(file, textEncoder(), context);
            return BackgroundAppender.around(file);
        });
        Path operatorLog = layout.operatorLog().toAbsolutePath().normalize();
        if (config.file()
                .filter(file -> file.toAbsolutePath().normalize().equals(operatorLog))
                .isEmpty()) {
            recent.setContext(context);
            recent.start();
            context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recent);
        }
        return recent;
    }

    /** Changes the minimum log level. */
    static void setLevel(LoggingConfig config) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        // MicroRaft warns about the routine events of every election. The Raft log layer already reports the outcome.
        context.getLogger("io.microraft").setLevel(config.level().equals("DEBUG") ? Level.INFO : Level.ERROR);
        context.getLogger("io.shareddb").setLevel(Level.toLevel(config.level()));
    }

    private static Encoder<ILoggingEvent> textEncoder() {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setPattern(PATTERN);
        return encoder;
    }

    /**
     * Returns an encoder that writes the JSON fields {@code timestamp} (in milliseconds), {@code level},
     * {@code threadName}, {@code loggerName}, {@code formattedMessage} and {@code throwable}.
     */
    private static Encoder<ILoggingEvent> jsonEncoder() {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithContext(false);
        encoder.setWithMarkers(false);
        encoder.setWithMDC(false);
        encoder.setWithKVPList(false);
        encoder.setWithMessage(false); // Omit the raw message, which contains placeholders.
        encoder.setWithArguments(false);
        encoder.setWithFormattedMessage(true);
        return encoder;
    }

    private static OutputStreamAppender<ILoggingEvent> rollingAppender(
            LoggerContext context, Path file, String maxSize, int rotatedFiles) {
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setFile(file.toString());
        FixedWindowRollingPolicy rollingPolicy = new FixedWindowRollingPolicy();
        rollingPolicy.setContext(context);
        rollingPolicy.setParent(appender);
        rollingPolicy.setFileNamePattern(file + ".%i");
        rollingPolicy.setMinIndex(1);
        rollingPolicy.setMaxIndex(rotatedFiles);
        rollingPolicy.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(FileSize.valueOf(maxSize));
        trigger.start();
        appender.setRollingPolicy(rollingPolicy);
        appender.setTriggeringPolicy(trigger);
        return appender;
    }

    /** Flushes buffered messages and stops logging. */
    static void close() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
}
