package io.shareddb.engine.mysql.flavor;

/**
 * The settings of every session that an operator opens for itself. Clients may change any global variable, and a new
 * session inherits those values. A backup under {@code sql_select_limit} would otherwise lack rows, for example.
 */
public final class InternalSessions {
    /** Lifts the limits that silently truncate a result or refuse a large one. */
    public static final String NO_LIMITS =
            "sql_select_limit=18446744073709551615, max_join_size=18446744073709551615, sql_big_selects=1";

    /** Restores the wait for metadata locks. */
    public static final String LOCK_WAIT = "lock_wait_timeout=86400";

    /**
     * One statement for MariaDB and MySQL, which sets every variable that affects a result. It leaves the global
     * {@code div_precision_increment}, because MariaDB computes a stored column with the value of the session that has
     * opened its table.
     */
    public static final String SETUP = "SET " + NO_LIMITS
            + ", autocommit=1, completion_type='NO_CHAIN', sql_mode='STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION'"
            + ", time_zone='+00:00', sql_safe_updates=0, sql_auto_is_null=0, sql_buffer_result=0, sql_notes=1"
            + ", foreign_key_checks=1, unique_checks=1, sql_quote_show_create=1"
            + ", explicit_defaults_for_timestamp=1, auto_increment_increment=1, auto_increment_offset=1"
            + ", default_week_format=0, lc_time_names='en_US', lc_messages='en_US'"
            + ", group_concat_max_len=1048576, max_sort_length=1024, sort_buffer_size=2097152"
            + ", wait_timeout=86400, net_read_timeout=3600, net_write_timeout=3600"
            + ", " + LOCK_WAIT + ", innodb_lock_wait_timeout=50"
            + " /*M!100600 , max_statement_time=0, tx_isolation='REPEATABLE-READ', tx_read_only=0"
            + ", idle_transaction_timeout=0, idle_readonly_transaction_timeout=0, idle_write_transaction_timeout=0"
            + ", max_session_mem_used=9223372036854775807, tmp_disk_table_size=18446744073709551615"
            + ", check_constraint_checks=1, max_error_count=64, system_versioning_asof=DEFAULT */"
            + " /*!80000 , max_execution_time=0, transaction_isolation='REPEATABLE-READ', transaction_read_only=0 */";

    private InternalSessions() {}
}
