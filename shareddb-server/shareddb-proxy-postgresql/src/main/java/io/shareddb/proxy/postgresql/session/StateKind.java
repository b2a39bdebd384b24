package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.SessionOptions;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All state that a session or a transaction can have, and its fate when the session loses its engine. The queries of
 * the entries form a {@link StateSnapshot}.
 *
 * @see <a href="https://www.postgresql.org/docs/current/sql-discard.html">DISCARD ALL</a>
 */
public enum StateKind {
    SETTING(Fate.CARRIED_OVER, """
            name, setting FROM pg_catalog.pg_show_all_settings() WHERE source = 'session'
                AND NOT name ~ '^transaction_(isolation|read_only|deferrable)$'"""),
    /** The engine cannot list these settings, so the session supplies their names, even those that it was denied. */
    CUSTOM_SETTING(
            Fate.CARRIED_OVER,
            settings("%s") + " WHERE NOT name = ANY (SELECT name FROM pg_catalog.pg_show_all_settings()"
                    + " WHERE NOT context = 'user')"),
    /** The identities follow the other settings, because they drop privileges. */
    ROLE(Fate.CARRIED_OVER, settings("'session_authorization', 'role'")),
    CHANNEL(Fate.CARRIED_OVER, "pg_catalog.pg_listening_channels(), ''"),
    /** A statement from {@code Parse}, which the proxy keeps itself. */
    PREPARED_STATEMENT(Fate.CARRIED_OVER, ""),
    /** Plans, and connections to foreign servers. The next engine rebuilds them. */
    CACHE(Fate.CARRIED_OVER, ""),
    /** The results of {@code currval} and {@code lastval}. */
    SEQUENCE_VALUE(Fate.FAILS_ON_USE, ""),
    /** Uncommitted changes, deferred triggers, the modes, the ID, the start time and the snapshots. */
    TRANSACTION(Fate.ROLLED_BACK, ""),
    SAVEPOINT(Fate.ROLLED_BACK, ""),
    /** {@code SET LOCAL} and {@code SET CONSTRAINTS}. */
    LOCAL_SETTING(Fate.ROLLED_BACK, ""),
    /** A portal, a cursor without {@code HOLD}, or a running {@code COPY}. */
    PORTAL(Fate.ROLLED_BACK, ""),
    LARGE_OBJECT_DESCRIPTOR(Fate.ROLLED_BACK, ""),
    TRANSACTION_LOCK(Fate.ROLLED_BACK, ""),
    PENDING_NOTIFICATION(Fate.ROLLED_BACK, ""),
    /** A temporary table, other object or replication slot. */
    TEMPORARY_OBJECT("""
            EXISTS (SELECT FROM pg_catalog.pg_depend WHERE refclassid = 'pg_catalog.pg_namespace'::pg_catalog.regclass
                AND refobjid = pg_catalog.pg_my_temp_schema())
            OR EXISTS (SELECT FROM pg_catalog.pg_get_replication_slots() WHERE active_pid = pg_catalog.pg_backend_pid())
            OR pg_catalog.current_setting('search_path') ~ '^"?pg_temp'"""),
    ADVISORY_LOCK("EXISTS (SELECT FROM pg_catalog.pg_lock_status() WHERE locktype = 'advisory'"
            + " AND pid = pg_catalog.pg_backend_pid())"),
    CURSOR("EXISTS (SELECT FROM pg_catalog.pg_cursor() WHERE is_holdable)"),
    SQL_PREPARED_STATEMENT("EXISTS (SELECT FROM pg_catalog.pg_prepared_statement() WHERE from_sql)"),
    /** A listener would miss the notifications between its two connections, which a client must accept explicitly. */
    LISTENER("EXISTS (SELECT FROM pg_catalog.pg_listening_channels())"
            + " AND NOT coalesce(pg_catalog.current_setting('" + SessionOptions.RESUME_LISTENING + "', true) ~ '"
            + SessionOptions.ON + "', false)"),
    /** Custom settings with unknown names, and state that the proxy has not read or that is too large to copy. */
    UNKNOWN_STATE(Fate.ENDS_SESSION, ""),
    /**
     * State that outlasts {@code DISCARD ALL}: the random seed, libraries from {@code LOAD}, connections of {@code
     * dblink}, a replication origin, and the global variables of procedural languages.
     */
    PROCESS_STATE(Fate.ENDS_SESSION, "");

    private final Fate fate;
    private final String listing;

    private enum Fate {
        CARRIED_OVER,
        /** The next engine reports an error for each use, until the client sets the state again. */
        FAILS_ON_USE,
        /** The client gets an error, unless a {@link Replay} rebuilds the transaction. */
        ROLLED_BACK,
        ENDS_SESSION
    }

    /** Creates a kind that ends the session, and that exists if the SQL {@code condition} holds. */
    StateKind(String condition) {
        this(Fate.ENDS_SESSION, "'', '' WHERE " + condition);
    }

    StateKind(Fate fate, String listing) {
        this.fate = fate;
        this.listing = listing;
    }

    private static String settings(String names) {
        return "name, pg_catalog.current_setting(name, true) FROM pg_catalog.unnest(ARRAY[" + names
                + "]::pg_catalog.text[]) AS name";
    }

    /** Returns a query for the kind, name and value of all state that the engine can list. */
    static String listAll(String customSettings) {
        return Stream.of(values())
                .filter(kind -> !kind.listing.isEmpty())
                .map(kind -> "SELECT '" + kind + "', " + kind.listing.replace("%s", customSettings))
                .collect(Collectors.joining(" UNION ALL "));
    }

    /** Returns whether a session with such state ends with its engine. */
    public boolean pins() {
        return fate == Fate.ENDS_SESSION;
    }

    /** Returns the name in metrics and in the list of sessions. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
