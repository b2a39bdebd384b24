package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which settings the cluster may change, and what they affect. All names are in lower case. Stateless. */
final class SettingPolicy {
    static final String MAX_CONNECTIONS = "max_connections";
    static final String SHARED_BUFFERS = "shared_buffers";

    private static final String NODE_ONLY = "; only ENGINE_OPTIONS can set it";

    /** The settings that a default session's results, or the rows that it may see, depend on. */
    private static final Set<String> RESULTS = Set.of("""
            array_nulls backslash_quote bytea_output datestyle default_text_search_config default_transaction_isolation
            extra_float_digits gin_fuzzy_search_limit intervalstyle lc_monetary lc_numeric lc_time lo_compat_privileges
            quote_all_identifiers row_security search_path standard_conforming_strings timezone timezone_abbreviations
            transform_null_equals xmlbinary xmloption""".split("\\s+", -1));

    private static final Pattern RESOURCE_GROUPS = Pattern.compile(".*(Resource Usage|Cost Constants|Checkpoints).*");
    private static final Pattern RESOURCES = Pattern.compile(
            "wal_buffers|autovacuum_(max_workers|worker_slots|vacuum_cost_.*)|vacuum_cost_.*|recovery_prefetch");

    /** The libraries of the modules whose settings only tune or observe a server, by the prefix of those settings. */
    private static final Map<String, String> MODULES = Map.ofEntries(
            Map.entry("auth_delay", "auth_delay"),
            Map.entry("auto_explain", "auto_explain"),
            Map.entry("hnsw", "vector"),
            Map.entry("ivfflat", "vector"),
            Map.entry("passwordcheck", "passwordcheck"),
            Map.entry("pg_hint_plan", "pg_hint_plan"),
            Map.entry("pg_prewarm", "pg_prewarm"),
            Map.entry("pg_qualstats", "pg_qualstats"),
            Map.entry("pg_stat_statements", "pg_stat_statements"),
            Map.entry("pg_trgm", "pg_trgm"),
            Map.entry("pg_wait_sampling", "pg_wait_sampling"),
            Map.entry("pgaudit", "pgaudit"),
            Map.entry("plpgsql", "plpgsql"));

    /** The lowest values with which a node works, in each setting's base unit. */
    private static final Map<String, Minimum> MINIMUMS = Map.of(
            MAX_CONNECTIONS,
            new Minimum(40, "at least 40, because the node reserves 20 connections"),
            SHARED_BUFFERS,
            new Minimum(2048, "at least 16MB"),
            "min_wal_size",
            new Minimum(32, "at least 32MB, which is two WAL segments"),
            "max_wal_size",
            new Minimum(32, "at least 32MB, which is two WAL segments"),
            "max_slot_wal_keep_size",
            new Minimum(1024, "-1 or at least 1GB, because the leader's own slot has this bound too"));

    private static final List<Rule> RULES = List.of(
            new Rule(
                    "wal_(level|sync_method)|data_sync_retry|idle_replication_slot_timeout|sync_replication_slots"
                            + "|synchronized_standby_slots",
                    "replication depends on it" + NODE_ONLY),
            new Rule(
                    "(?!search_).*_(command|library|libraries|path|directory|dir|file|keyfile|provider)"
                            + "|dynamic_shared_memory_type|.*\\..*(file|director|path|command|librar|role).*",
                    "it gives access to a node's files, programs or roles" + NODE_ONLY),
            new Rule(
                    "logging_collector|log_(destination|filename|file_mode|rotation_.*|truncate_on_rotation)"
                            + "|syslog_.*|event_source|pgaudit\\.log_rotation.*",
                    "the node keeps the engine's messages in engine.log" + NODE_ONLY),
            new Rule("bonjour.*|krb_.*|gss_.*|oauth_.*", "clients connect to the node, and not to its engine"),
            new Rule(".*_tablespaces?", "a cluster has no tablespaces"),
            new Rule(
                    "allow_alter_system|cluster_name|update_process_title|lc_messages|reserved_connections"
                            + "|track_activities|event_triggers",
                    "the node's control of the engine depends on it" + NODE_ONLY),
            new Rule(
                    "client_(encoding|min_messages)|default_(transaction_read_only|table_access_method)|exit_on_error"
                            + "|session_replication_role|transaction_timeout",
                    "it would also apply to the node's own sessions; use ALTER ROLE or ALTER DATABASE"));

    private record Minimum(long value, String expected) {}

    private record Rule(Pattern names, String reason) {
        Rule(String names, String reason) {
            this(Pattern.compile(names), reason);
        }
    }

    private SettingPolicy() {}

    /**
     * Returns the reason why the cluster cannot change a setting, or an empty string.
     *
     * @param ordinary whether the engine describes the setting as one for {@code postgresql.conf}. It describes no
     *     developer options, so those of future versions are refused too.
     */
    static String refusal(String name, boolean ordinary) {
        if (name.equals(SHARED_BUFFERS) || name.equals(ServerSettings.PRELOAD)) {
            return "";
        }
        if (ServerSettings.isReserved(name)) {
            return "Shared DB sets it itself";
        }
        for (Rule rule : RULES) {
            if (rule.names().matcher(name).matches()) {
                return rule.reason();
            }
        }
        if (name.contains(".")) {
            return libraryOf(name).isPresent() ? "" : "the node cannot tell which rights it gives" + NODE_ONLY;
        }
        return ordinary ? "" : "it is a developer option, or not an option of this version";
    }

    /** Returns the library that defines a module's setting, if the cluster may configure that module. */
    static Optional<String> libraryOf(String name) {
        return name.matches("\\w+\\.\\w+")
                ? Optional.ofNullable(MODULES.get(name.substring(0, name.indexOf('.'))))
                : Optional.empty();
    }

    static boolean affectsResults(String name) {
        return RESULTS.contains(name);
    }

    /** Returns the effect of a setting in the engine's {@code category}. A promotion spreads a node's limits. */
    static Effect effect(String name, String category) {
        if (affectsResults(name)) {
            return Effect.RESULTS;
        }
        boolean resource = RESOURCE_GROUPS.matcher(category).matches()
                || RESOURCES.matcher(name).matches();
        return resource && !ControlFile.LIMITS.contains(name) ? Effect.RESOURCES : Effect.OTHER;
    }

    /** Throws {@link IllegalArgumentException} for a value, in the engine's base unit, that would break a node. */
    static void checkMinimum(String name, String parsed) {
        Minimum minimum = MINIMUMS.get(name);
        if (minimum != null && !parsed.equals("-1") && Long.parseLong(parsed) < minimum.value()) {
            throw new IllegalArgumentException(minimum.expected());
        }
    }
}
