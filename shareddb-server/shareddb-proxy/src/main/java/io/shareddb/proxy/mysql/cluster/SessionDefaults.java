package io.shareddb.proxy.mysql.cluster;

import io.shareddb.engine.mysql.client.AdminSession;
import java.time.Duration;
import java.util.Optional;

/**
 * The engine's global variables that the proxy must apply itself, because a session may have no backend.
 *
 * @param waitTimeout empty if it has the engines' default value; the same applies to {@code interactiveTimeout}
 * @param backslashEscapes false if {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
 * @param initConnect whether each login executes {@code init_connect}, whose settings a reset would undo
 */
public record SessionDefaults(
        Optional<Duration> waitTimeout,
        Optional<Duration> interactiveTimeout,
        boolean backslashEscapes,
        boolean autoIsNull,
        boolean initConnect) {
    /** The values of an engine with the default configuration. */
    public static final SessionDefaults DEFAULT =
            new SessionDefaults(Optional.empty(), Optional.empty(), true, false, false);

    private static final Duration DEFAULT_ENGINE_TIMEOUT = Duration.ofHours(8);

    static SessionDefaults read(AdminSession engine) {
        String[] values = engine.value("SELECT CONCAT_WS(' ', @@GLOBAL.wait_timeout, @@GLOBAL.interactive_timeout,"
                        + " FIND_IN_SET('NO_BACKSLASH_ESCAPES', @@GLOBAL.sql_mode), @@GLOBAL.sql_auto_is_null + 0,"
                        + " IFNULL(LENGTH(@@GLOBAL.init_connect), 0))")
                .split(" ", -1);
        return new SessionDefaults(
                timeout(values[0]),
                timeout(values[1]),
                values[2].equals("0"),
                values[3].equals("1"),
                !values[4].equals("0"));
    }

    private static Optional<Duration> timeout(String seconds) {
        return Optional.of(Duration.ofSeconds(Long.parseLong(seconds)))
                .filter(limit -> !limit.equals(DEFAULT_ENGINE_TIMEOUT));
    }
}
