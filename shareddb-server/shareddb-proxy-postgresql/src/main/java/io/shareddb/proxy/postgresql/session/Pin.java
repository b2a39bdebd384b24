package io.shareddb.proxy.postgresql.session;

import java.util.Locale;

/** A kind of session state that cannot move to another engine, so the session ends with its engine. */
public enum Pin {
    TEMPORARY_OBJECT("""
            EXISTS (SELECT FROM pg_catalog.pg_depend WHERE refclassid = 'pg_catalog.pg_namespace'::pg_catalog.regclass
                AND refobjid = pg_catalog.pg_my_temp_schema())
            OR pg_catalog.current_setting('search_path') ~ '^"?pg_temp'"""),
    ADVISORY_LOCK("EXISTS (SELECT FROM pg_catalog.pg_lock_status() WHERE locktype = 'advisory'"
            + " AND pid = pg_catalog.pg_backend_pid())"),
    CURSOR("EXISTS (SELECT FROM pg_catalog.pg_cursor() WHERE is_holdable)"),
    SQL_PREPARED_STATEMENT("EXISTS (SELECT FROM pg_catalog.pg_prepared_statement() WHERE from_sql)"),
    /** A listener would miss the notifications between its two connections, which a client must accept explicitly. */
    LISTENER("EXISTS (SELECT FROM pg_catalog.pg_listening_channels())"
            + " AND NOT coalesce(pg_catalog.current_setting('shareddb.resume_listening', true) = 'on', false)"),
    /** State that the engine cannot list, or that is too large to copy. */
    UNKNOWN_STATE("false");

    private final String condition;

    Pin(String condition) {
        this.condition = condition;
    }

    /** Returns an SQL condition that holds if the session has such state. */
    String condition() {
        return condition;
    }

    /** Returns the name in metrics and in the list of sessions. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
