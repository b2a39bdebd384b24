package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Classifies the global variables of one flavor by their lower-case names. Thread-safe. */
public final class VariableRules {
    public static final String BUFFER_POOL = "innodb_buffer_pool_size";
    public static final String TIME_ZONE = "time_zone";

    /** The dynamic variables that affect the result of a query, and have the same default in all series. */
    public static final Set<String> QUERY_RESULTS = words("""
            time_zone sql_mode div_precision_increment default_week_format default_regex_flags lc_time_names
            block_encryption_mode group_concat_max_len max_sort_length max_join_size sql_select_limit sql_auto_is_null
            max_recursive_iterations cte_max_recursion_depth max_sp_recursion_depth standard_compliant_cte
            windowing_use_high_precision default_collation_for_utf8mb4 ft_boolean_syntax system_versioning_asof""");

    /** The variables that a full-text index is built and searched with. The engine reads them when it starts. */
    public static final Set<String> FULL_TEXT = words("""
            ft_min_word_len ft_max_word_len ft_query_expansion_limit innodb_ft_min_token_size innodb_ft_max_token_size
            ngram_token_size""");

    /** The variables of access, transactions and stored values that have the same default in all series. */
    private static final Set<String> BEHAVIOR = words("""
            init_connect mandatory_roles activate_all_roles_on_login activate_mandatory_roles partial_revokes
            check_proxy_users skip_show_database default_password_lifetime disconnect_on_expired_password
            autocommit transaction_isolation tx_isolation foreign_key_checks check_constraint_checks
            innodb_ft_enable_stopword innodb_ft_server_stopword_table""");

    /**
     * The variables that affect results, but differ between healthy engines: their defaults depend on the series or the
     * package, or each server of an earlier replication setup had its own value.
     */
    private static final Set<String> RESULTS_IF_CONFIGURED = words("""
            character_set_server collation_server character_set_collations old_mode explicit_defaults_for_timestamp
            innodb_snapshot_isolation auto_increment_increment auto_increment_offset""");

    /**
     * The only variables that the cluster puts on an engine's command line. Other options could load code, name files,
     * open ports or define the data. Some series can change a few of these while they run.
     */
    private static final Set<String> AT_START = words("""
            innodb_buffer_pool_size innodb_buffer_pool_instances innodb_buffer_pool_chunk_size
            innodb_buffer_pool_size_max innodb_buffer_pool_load_at_startup innodb_log_buffer_size innodb_log_file_size
            innodb_read_io_threads innodb_write_io_threads innodb_purge_threads innodb_page_cleaners innodb_open_files
            innodb_flush_method innodb_use_native_aio innodb_numa_interleave innodb_sort_buffer_size
            innodb_adaptive_hash_index_parts innodb_sync_array_size innodb_doublewrite_pages innodb_ft_cache_size
            innodb_ft_total_cache_size innodb_ft_sort_pll_degree innodb_autoinc_lock_mode innodb_rollback_on_timeout
            aria_pagecache_buffer_size myisam_mmap_size myisam_recover_options back_log table_open_cache_instances
            thread_handling thread_stack large_pages max_digest_length skip_show_database
            disconnect_on_expired_password caching_sha2_password_digest_rounds""");

    private static final Predicate<String> RESOURCES = Pattern.compile(
                    "innodb_(buffer_pool_.*|io_capacity.*|log_file_size|redo_log_capacity|flush_(method|neighbors)"
                            + "|use_native_aio|numa_interleave|page_cleaners|open_files|thread_concurrency"
                            + "|lru_.*|max_dirty_pages_pct.*|adaptive_hash_index.*|sync_array_size|doublewrite_pages)"
                            + "|.*_(buffer_size|buff_size|cache_size|cache|cache_instances|threads|mmap_size)"
                            + "|thread_(pool_.*|handling|stack)|temptable_max_.*|tmp_(disk_)?table_size"
                            + "|max_connections|back_log|large_pages|global_connection_memory_limit")
            .asMatchPredicate();

    private static final Predicate<String> COMMANDS =
            Pattern.compile(".*_(now|abort)|innodb_max_purge_lag_wait").asMatchPredicate();

    /** Pairs of names for one variable. The cluster uses the first one if the engine has it. */
    private static final List<Map.Entry<String, String>> ALIASES = List.of(
            Map.entry("transaction_isolation", "tx_isolation"),
            Map.entry("transaction_read_only", "tx_read_only"),
            Map.entry("slow_query_log", "log_slow_query"),
            Map.entry("long_query_time", "log_slow_query_time"),
            Map.entry("min_examined_row_limit", "log_slow_min_examined_row_limit"),
            Map.entry("log_slow_replica_statements", "log_slow_slave_statements"),
            Map.entry("tmp_table_size", "tmp_memory_table_size"),
            Map.entry("default_storage_engine", "storage_engine"),
            Map.entry("max_delayed_threads", "max_insert_delayed_threads"));

    private final RefusalTable refusals;
    private final Map<String, Optional<String>> knownRefusals = new ConcurrentHashMap<>(); // Each scan asks for all.

    public VariableRules(RefusalTable refusals) {
        this.refusals = refusals;
    }

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+"));
    }

    /** Returns the reason why the cluster keeps no value for a variable, even if the engine can change it. */
    public Optional<String> refusal(String name) {
        return knownRefusals.computeIfAbsent(name, this::findRefusal);
    }

    private Optional<String> findRefusal(String name) {
        if (name.equals("system_time_zone")) { // MySQL changes it with daylight saving time.
            return Optional.of("it belongs to the machine; set time_zone");
        }
        if (COMMANDS.test(name)) {
            return Optional.of("it is a command to a single engine; send it with SET GLOBAL");
        }
        return refusals.globalVariable(name.toUpperCase(Locale.ROOT)).map(RefusalTable.Variable::reason);
    }

    /** Returns whether a variable's value may be a password or a key. */
    public boolean isSecret(String name) {
        return refusal(name).filter(RefusalTable.SECRET_REASON::equals).isPresent();
    }

    /** Returns whether the cluster may give an engine this variable as an option. */
    public static boolean isStartOption(String name) {
        return AT_START.contains(name) || FULL_TEXT.contains(name);
    }

    /** Returns the options for those of the cluster's {@code values} with which an engine starts. */
    public static List<String> startOptions(Map<String, String> values) {
        List<String> options = new ArrayList<>();
        values.forEach((name, value) -> {
            if (isStartOption(name)) { // Another series may lack the variable.
                options.add("--loose-" + name.replace('_', '-') + "=" + value);
            }
        });
        return options.stream().sorted().toList();
    }

    /**
     * Returns the consequence of different values.
     *
     * @param configured whether the cluster has a value for the variable
     */
    public static Effect effect(String name, boolean configured) {
        if (QUERY_RESULTS.contains(name)
                || FULL_TEXT.contains(name)
                || BEHAVIOR.contains(name)
                || (configured && RESULTS_IF_CONFIGURED.contains(name))) {
            return Effect.RESULTS;
        }
        return RESOURCES.test(name) ? Effect.RESOURCES : Effect.OTHER;
    }

    /** Returns the one name under which the cluster treats a variable of an engine with the {@code present} names. */
    public static String resolve(String name, Set<String> present) {
        for (Map.Entry<String, String> pair : ALIASES) {
            if (name.equals(pair.getKey()) || name.equals(pair.getValue())) {
                return present.contains(pair.getKey()) ? pair.getKey() : pair.getValue();
            }
        }
        return name;
    }
}
