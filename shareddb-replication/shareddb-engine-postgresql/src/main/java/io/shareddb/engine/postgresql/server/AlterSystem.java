package io.shareddb.engine.postgresql.server;

import java.util.Optional;

/**
 * One {@code ALTER SYSTEM} statement.
 *
 * @param name the setting in lower case; empty for {@code RESET ALL}
 * @param value the value as a configuration file would have it; empty for a reset
 */
public record AlterSystem(Optional<String> name, Optional<String> value) {}
