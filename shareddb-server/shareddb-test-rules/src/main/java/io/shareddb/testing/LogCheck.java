package io.shareddb.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.slf4j.LoggerFactory;

/**
 * Fails a test during which a node logs an error or a stack trace that no {@link ExpectedLog} permits. The check reads
 * the log of this JVM, to which a test cluster copies such entries from nodes in other processes. The check is active
 * only if {@code shareddb.test.checkLogs} is set, because unit tests routinely provoke errors.
 */
public final class LogCheck implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    static final String ENABLED = "shareddb.test.checkLogs";

    private static final int MAX_ENTRIES = 1_000;
    private static final int MAX_SHOWN = 5;

    private final BlockingQueue<String> entries = new LinkedBlockingQueue<>(MAX_ENTRIES);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            if (event.getLevel().isGreaterOrEqual(Level.ERROR) || thrown != null) {
                entries.offer(event.getLevel() + " " + event.getLoggerName() + ": " + event.getFormattedMessage()
                        + (thrown == null ? "" : "\n" + ThrowableProxyUtil.asString(thrown)));
            }
        }
    };

    /** Returns the errors that any thread logs while {@code action} runs. Works in unit tests too. */
    public static List<String> errorsDuring(Executable action) {
        LogCheck check = new LogCheck();
        Logger root = check.attach();
        try {
            assertDoesNotThrow(action);
            return check.entries.stream()
                    .filter(entry -> entry.startsWith("ERROR"))
                    .toList();
        } finally {
            root.detachAppender(check.appender);
        }
    }

    private Logger attach() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        appender.setContext(root.getLoggerContext());
        appender.start();
        root.addAppender(appender);
        return root;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (context.getConfigurationParameter(ENABLED).isPresent() && !appender.isStarted()) {
            Logger root = attach();
            Thread.setDefaultUncaughtExceptionHandler(
                    (thread, thrown) -> root.error("thread {} has died", thread.getName(), thrown));
            ExtensionContext rootContext = context.getRoot();
            // JUnit closes this after the last shared cluster.
            AutoCloseable lastCheck = () -> failOnUnexpected(rootContext);
            rootContext.getStore(ExtensionContext.Namespace.GLOBAL).put(LogCheck.class, lastCheck);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        failOnUnexpected(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        failOnUnexpected(context);
    }

    private void failOnUnexpected(ExtensionContext context) {
        List<String> logged = new ArrayList<>();
        entries.drainTo(logged);
        for (Optional<ExtensionContext> scope = Optional.of(context);
                scope.isPresent();
                scope = scope.get().getParent()) {
            AnnotationSupport.findAnnotation(scope.get().getElement(), ExpectedLog.class).stream()
                    .flatMap(expected -> Stream.of(expected.value()))
                    .forEach(regex -> logged.removeIf(
                            Pattern.compile(regex).asPredicate().and(entry -> !entry.contains("LEAK:"))));
        }
        if (!logged.isEmpty()) {
            throw new AssertionError("Nodes logged " + logged.size() + " unexpected errors or stack traces:\n"
                    + String.join("\n", logged.subList(0, Math.min(MAX_SHOWN, logged.size()))));
        }
    }
}
