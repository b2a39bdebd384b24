package io.shareddb.proxy.postgresql.sql;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The proxy's knowledge of PostgreSQL's own functions and views. Stateless. */
final class Builtins {
    /** Keywords and types that may precede a parenthesis without calling a function. */
    private static final Set<String> SYNTAX = words("""
            all and any array as between bernoulli bit by case cast char character cube decimal distinct else except
            exists filter first float from group grouping having ilike in intersect interval join lateral like limit
            materialized next not numeric offset on only operator or over overlaps repeatable rollup row select sets
            some system then time timestamp timestamptz to union using values varchar varying when where zone
            """);

    /** Functions that have no side effects and work equally on every node. */
    private static final Set<String> PORTABLE = words("""
            abs acos age array_agg array_append array_cat array_length array_lower array_position array_remove
            array_to_json array_to_string array_upper ascii asin atan atan2 avg bit_and bit_length bit_or bool_and
            bool_or btrim cardinality cbrt ceil ceiling char_length character_length chr clock_timestamp coalesce
            col_description concat concat_ws convert_from convert_to corr cos count cume_dist current_database
            current_schema current_schemas current_setting current_timestamp date date_bin date_part date_trunc
            daterange decode degrees dense_rank div encode every exp extract first_value floor format format_type
            gen_random_uuid generate_series generate_subscripts greatest has_column_privilege has_database_privilege
            has_schema_privilege has_table_privilege hashtext initcap int4range int8range isempty json_agg
            json_array_elements json_array_elements_text json_array_length json_build_array json_build_object
            json_each json_extract_path_text json_object_agg json_typeof jsonb_agg jsonb_array_elements
            jsonb_array_elements_text jsonb_array_length jsonb_build_array jsonb_build_object jsonb_each
            jsonb_each_text jsonb_extract_path jsonb_extract_path_text jsonb_object_agg jsonb_object_keys
            jsonb_path_exists jsonb_path_query jsonb_pretty jsonb_set jsonb_strip_nulls jsonb_to_recordset
            jsonb_typeof lag last_value lead least left length ln log lower lpad ltrim make_date make_interval max
            md5 min mod mode now nth_value ntile nullif numrange obj_description octet_length overlay percent_rank
            percentile_cont percentile_disc pg_encoding_to_char pg_function_is_visible pg_get_constraintdef
            pg_get_expr pg_get_indexdef pg_get_userbyid pg_get_viewdef pg_has_role pg_size_pretty pg_sleep
            pg_table_is_visible pg_type_is_visible pg_typeof phraseto_tsquery pi plainto_tsquery point position pow
            power quote_ident quote_literal radians random rank regexp_match regexp_matches regexp_replace
            regexp_split_to_array regexp_split_to_table repeat replace reverse right round row_number row_to_json
            rpad rtrim setweight sha256 sign sin split_part sqrt starts_with statement_timestamp stddev stddev_pop
            stddev_samp string_agg string_to_array strpos substr substring sum tan timezone to_char to_date to_hex
            to_json to_jsonb to_number to_regclass to_regtype to_timestamp to_tsquery to_tsvector translate trim trunc
            ts_headline ts_rank ts_rank_cd tsrange tstzrange unnest upper var_pop var_samp variance version
            to_regrole websearch_to_tsquery width_bucket
            """);

    private static final Effects LEADER = Effects.of(Effect.NEEDS_LEADER);
    private static final Map<String, Effects> SPECIAL = special();

    private Builtins() {}

    /** Returns whether a follower can evaluate {@code name} followed by a parenthesis. */
    static boolean isPortable(String name) {
        return SYNTAX.contains(name) || PORTABLE.contains(name);
    }

    /** Returns the effects of using the function or view {@code name}. */
    static Effects effectsOf(String name) {
        // A standby sees a sequence ahead of its value on the primary.
        boolean differs = name.startsWith("pg_stat_") || name.startsWith("pg_statio_") || name.endsWith("_seq");
        return differs ? LEADER : SPECIAL.getOrDefault(name, Effects.NONE);
    }

    private static Map<String, Effects> special() {
        Map<String, Effects> special = new HashMap<>();
        BiConsumer<Effects, String> put =
                (effects, names) -> words(names).forEach(name -> special.put(name, effects.with(LEADER)));
        put.accept(LEADER, """
                pg_backend_memory_contexts pg_cursors pg_locks pg_prepared_statements pg_prepared_xacts
                pg_replication_slots pg_sequences pg_settings
                """);
        put.accept(Effects.of(Effect.CHANGES_STATE), """
                pg_advisory_lock pg_advisory_lock_shared pg_try_advisory_lock pg_try_advisory_lock_shared pg_temp
                """);
        put.accept(
                Effects.of(Effect.RELEASES_STATE),
                "pg_advisory_unlock pg_advisory_unlock_all pg_advisory_unlock_shared");
        put.accept(Effects.of(Effect.HIDES_STATE), "setseed dblink_connect dblink_connect_u");
        put.accept(Effects.OPAQUE, "crosstab query_to_xml query_to_xml_and_xmlschema set_limit ts_rewrite ts_stat");
        return special;
    }

    static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }
}
