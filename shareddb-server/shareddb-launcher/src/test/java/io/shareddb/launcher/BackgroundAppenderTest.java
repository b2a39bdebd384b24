package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BackgroundAppenderTest {
    private final BlockingQueue<String> written = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(BackgroundAppenderTest.class);

    private final Appender<ILoggingEvent> blockedOutput = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            written.add(event.getFormattedMessage());
            unblocked.join();
        }
    };

    @Test
    void blockedOutputStopsNoCallerAndItsLossIsReported() throws InterruptedException {
        blockedOutput.start();
        Appender<ILoggingEvent> appender = BackgroundAppender.around(blockedOutput);
        logger.setAdditive(false);
        logger.addAppender(appender);
        try {
            logger.error("first");
            assertThat(written.take()).isEqualTo("first");
            int queued = BackgroundAppender.MAX_QUEUED_MESSAGES - 1;
            for (int i = 0; i < queued + 5; i++) {
                logger.error("message {}", i);
            }

            unblocked.complete(null);
            for (int i = 0; i < queued; i++) {
                assertThat(written.take()).isEqualTo("message " + i);
            }
            logger.error("last");

            assertThat(written.take()).startsWith("dropped 5 messages");
            assertThat(written.take()).isEqualTo("last");
        } finally {
            unblocked.complete(null);
            logger.detachAndStopAllAppenders();
        }
    }
}
