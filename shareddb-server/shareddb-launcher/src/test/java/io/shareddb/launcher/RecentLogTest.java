package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.shareddb.node.admin.Diagnostics;
import io.shareddb.node.config.internal.NodeConfig.LoggingConfig;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class RecentLogTest {
    private static final LoggingConfig CONSOLE = new LoggingConfig(Optional.empty(), "INFO", false);

    private final Logger logger = (Logger) LoggerFactory.getLogger(RecentLogTest.class);
    private final NodeLayout layout;

    RecentLogTest(@TempDir Path directory) {
        layout = new NodeLayout(directory);
        logger.setLevel(Level.DEBUG);
        logger.setAdditive(false);
    }

    /** Runs an operator's logging until it stops, and returns the logs of a support bundle. */
    private Map<String, String> bundleAfter(LoggingConfig config, Consumer<RecentLog> operator) {
        RecentLog recent = LoggingSetup.keepRecentMessages(config, layout);
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).detachAppender(recent);
        logger.addAppender(recent);
        try {
            operator.accept(recent);
        } finally {
            logger.detachAndStopAllAppenders();
        }
        return new Diagnostics(layout, List.of("hunter2")).logs();
    }

    @Test
    void bundleHasTheConsoleMessagesOfThisRunAndTheLastOneWithoutSecretsOrSql() {
        bundleAfter(CONSOLE, recent -> {
            recent.open();
            logger.error("node1 failed");
        });

        Map<String, String> logs = bundleAfter(CONSOLE, recent -> {
            logger.info("node1 starts with hunter2");
            recent.open();
            recent.open();
            logger.debug("INSERT INTO patients");
            logger.info("node1 is ready");
        });

        assertThat(logs.get("operator.recent.log"))
                .containsSubsequence("node1 failed", "node1 starts with ***", "node1 is ready")
                .hasLineCount(3);
    }

    @Test
    void directoryThatTheNodeHasNotClaimedStaysUnchanged() {
        bundleAfter(CONSOLE, _ -> logger.error("the directory is in use"));

        assertThat(layout.directory()).isEmptyDirectory();
    }

    @Test
    void logInTheDataDirectoryIsNotCopied() {
        bundleAfter(new LoggingConfig(Optional.of(layout.operatorLog()), "INFO", false), recent -> {
            recent.open();
            logger.info("node1 is ready");
        });

        assertThat(layout.recentLog()).doesNotExist();
    }

    @Test
    void bundleHasTheMessagesFromBeforeARotation() throws IOException {
        Files.writeString(layout.recentLog(), "an old message\n".repeat(80_000));

        Map<String, String> logs = bundleAfter(CONSOLE, recent -> {
            recent.open();
            logger.info("a new message");
        });

        assertThat(logs.get("operator.recent.log.1")).endsWith("an old message\n");
        assertThat(logs.get("operator.recent.log")).contains("a new message").hasLineCount(1);
    }
}
