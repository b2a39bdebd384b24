package io.shareddb.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The logging settings. Only the launcher applies them; an embedded node logs to the application's SLF4J provider.
 *
 * @param file the log file; empty for standard output
 * @param level {@code ERROR}, {@code WARN}, {@code INFO} or {@code DEBUG}
 * @param json whether to write each message as one JSON object
 */
public record LoggingConfig(Optional<Path> file, String level, boolean json) {
    LoggingConfig withLevel(String newLevel) {
        return new LoggingConfig(file, newLevel, json);
    }
}
