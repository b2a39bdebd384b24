package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.variables.Assignments;
import io.shareddb.engine.mysql.variables.SystemZone;
import io.shareddb.engine.mysql.variables.VariableRules;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Gives the cluster those global variables of the source that affect results, stored values or rights. {@link
 * Obstacles} reports the differences that remain.
 */
record SettingsCopy(Source source, Target target) {
    /** The variables to copy in addition to {@link VariableRules#QUERY_RESULTS}. None of them holds code. */
    private static final Predicate<String> COPIED = Pattern.compile(
                    "partial_revokes|mandatory_roles|activate_\\w*roles\\w*|autocommit|(character_set|collation)_server"
                            + "|(tx|transaction)_isolation|explicit_defaults_for_timestamp|auto_increment_.*|old_mode"
                            + "|character_set_collations|innodb_ft_enable_stopword")
            .asMatchPredicate();

    /** The variables that would restrict the import's own queries. */
    private static final Predicate<String> RESTRICTING = Pattern.compile(
                    "sql_select_limit|max_join_size|system_versioning_asof")
            .asMatchPredicate();

    void run(Consumer<String> progress) throws IOException {
        Map<String, String> cluster = target.variables();
        for (Map.Entry<String, String> entry : new TreeMap<>(source.variables()).entrySet()) {
            String name = entry.getKey();
            if ((!COPIED.test(name) && !VariableRules.QUERY_RESULTS.contains(name)) || RESTRICTING.test(name)) {
                continue;
            }
            String value = entry.getValue();
            if (name.equals(VariableRules.TIME_ZONE) && value.equals(SystemZone.SYSTEM)) {
                value = SystemZone.parse(source.rows(SystemZone.query()).getFirst())
                        .familiarName();
            }
            if (!cluster.getOrDefault(name, value).equals(value)) {
                copy(name, value, progress);
                cluster = target.variables(); // A character set also changes the collation.
            }
        }
        target.resetSettings();
    }

    private void copy(String name, String value, Consumer<String> progress) throws IOException {
        String assignment = name + "=" + Assignments.literal(value);
        try {
            target.execute("SET GLOBAL " + assignment);
            if (GlobalVariables.COMPUTING.contains(name) || name.matches("old_mode|innodb_ft_enable_stopword")) {
                target.execute("SET SESSION " + assignment); // DDL requires the global value.
            }
            progress.accept("The cluster now has the source's " + assignment + ".");
        } catch (EngineException e) {
            progress.accept("Note: cannot give the cluster the source's " + assignment + ": " + e.getMessage());
        }
    }
}
