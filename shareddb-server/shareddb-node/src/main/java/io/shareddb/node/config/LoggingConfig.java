package io.shareddb.node.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where messages go. The launcher's business: an embedded node logs to whatever SLF4J is bound to.
 *
 * @param file empty: standard output
 * @param level {@code ERROR}, {@code WARN}, {@code INFO} or {@code DEBUG}
 * @param json one object for each message, for programs
 */
public record LoggingConfig(Optional<Path> file, String level, boolean json) {
    LoggingConfig with(String otherLevel) {
        return new LoggingConfig(file, otherLevel, json);
    }
}
