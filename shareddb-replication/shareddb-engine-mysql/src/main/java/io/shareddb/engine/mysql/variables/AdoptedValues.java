package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.variables.VariableCatalog.Origin;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Selects the variables of an adopted server that become the cluster's settings. Stateless. */
public final class AdoptedValues {
    /** The variables whose defaults depend on the machine, the package or the options of a managed engine. */
    private static final Set<String> ALWAYS =
            Set.of(VariableRules.TIME_ZONE, "character_set_server", "collation_server");

    /** The defaults of the variables whose options an engine does not report as their source. */
    private static final Map<String, String> UNTRACKED_DEFAULTS =
            Map.of("transaction_isolation", "REPEATABLE-READ", "tx_isolation", "REPEATABLE-READ", "autocommit", "ON");

    /** The limits that a managed engine raises, with its values. Only a higher one is worth keeping. */
    private static final Map<String, Long> RAISED_LIMITS =
            Map.of("max_allowed_packet", 256L << 20, "max_connections", 1032L);

    /** The variables that the operator sets, that follow from the character set, or that watch one engine. */
    private static final Predicate<String> NEVER = Pattern.compile(
                    "log_bin_trust_function_creators|innodb_status_output.*|innodb_monitor_.*|innodb_ft_aux_table"
                            + "|general_log|performance_schema.*|innodb_fast_shutdown"
                            + "|character_set_(client|connection|results|database)|collation_(connection|database)")
            .asMatchPredicate();

    private AdoptedValues() {}

    /** Returns the values to keep, out of those that the cluster can change. Resources stay with their machine. */
    public static Map<String, String> select(Map<String, String> changeable, Map<String, Origin> origins) {
        Map<String, String> kept = new TreeMap<>();
        changeable.forEach((name, value) -> {
            Long raised = RAISED_LIMITS.get(name);
            boolean keeps = raised != null
                    ? Long.parseLong(value) > raised
                    : origins.getOrDefault(name, Origin.DEFAULT) != Origin.DEFAULT
                            && VariableRules.effect(name, true) != Effect.RESOURCES
                            && !NEVER.test(name);
            if (keeps
                    || ALWAYS.contains(name)
                    || !UNTRACKED_DEFAULTS.getOrDefault(name, value).equals(value)) {
                kept.put(name, value);
            }
        });
        return kept;
    }
}
