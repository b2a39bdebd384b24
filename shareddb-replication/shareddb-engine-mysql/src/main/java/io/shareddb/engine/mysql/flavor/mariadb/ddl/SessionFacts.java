package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.DefaultExpression.Source;
import io.shareddb.engine.mysql.sql.DefinitionSetting;
import io.shareddb.engine.mysql.sql.DefinitionText;
import io.shareddb.engine.mysql.sql.DefinitionText.Definition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of evaluating {@link #question} in the session that is about to execute DDL.
 *
 * @param words the name of each {@link Fact} that is true, the name of each {@link DefinitionSetting} that differs from
 *     its global value, and the flags of the global {@code old_mode}, each prefixed with a plus sign
 */
record SessionFacts(Set<String> words) {
    /** A regular expression for the modes of {@link Fact#HIDES_OPTIONS}. */
    static final String HIDING_MODES = "'ANSI(?!_)|ORACLE|MSSQL|DB2|MAXDB|POSTGRESQL|MYSQL[0-9]+|NO_[A-Z]+_OPTIONS'";

    /** A property of the session, the server or the affected tables. */
    enum Fact {
        UTF8_IS_UTF8MB4,
        ORACLE,
        SINCE_11_2,
        /** The session's {@code sql_mode} hides options in {@code SHOW CREATE TABLE}. */
        HIDES_OPTIONS,
        /** All engines number the rows identically in the table that the first statement alters. */
        ORDERED,
        /** The first statement renames a temporary table. This cannot be detected before MariaDB 11.2. */
        RENAMES_TEMPORARY,
        /** One of the altered tables is partitioned. */
        PARTITIONED,
        /** Adding any column copies one of the altered tables. */
        COPIES
    }

    static SessionFacts of(String answer) {
        return new SessionFacts(Set.copyOf(List.of(answer.split(",", -1))));
    }

    /** Returns an SQL expression that evaluates to the comma-separated facts. */
    static String question(List<Definition> definitions, boolean backslashEscapes) {
        Set<String> facts = new LinkedHashSet<>();
        facts.add(when("NOT FIND_IN_SET('UTF8_IS_UTF8MB3',@@old_mode)", Fact.UTF8_IS_UTF8MB4));
        facts.add(when("FIND_IN_SET('ORACLE',@@sql_mode)", Fact.ORACLE));
        facts.add(when("@@sql_mode REGEXP " + HIDING_MODES, Fact.HIDES_OPTIONS));
        facts.add("CONCAT('+',REPLACE(@@GLOBAL.old_mode,',','+'))");
        facts.add(when("0 /*M!110200 +1 */", Fact.SINCE_11_2));
        for (DefinitionSetting setting : DefinitionSetting.values()) {
            String differs = "NOT (" + setting.isGlobal() + ")";
            facts.add(when(isRecent(setting) ? "0 /*M!110200 OR " + differs + " */" : differs, setting));
        }
        for (Definition definition : definitions) {
            if (definition.placement() == DefinitionText.Placement.FIRST
                    && !definition.renames().isEmpty()) {
                facts.add(
                        when(TableFacts.anyTemporary(definition.renames(), backslashEscapes), Fact.RENAMES_TEMPORARY));
            }
            definition.alter().ifPresent(alter -> {
                TableFacts table = TableFacts.of(alter.database(), alter.name(), backslashEscapes);
                facts.add(when(table.isPartitioned(), Fact.PARTITIONED));
                if (alter.columns().stream().anyMatch(column -> column.value().has(Source.RANDOM))) {
                    facts.add(when(table.isAlwaysCopied(), Fact.COPIES));
                }
                if (definition.placement() == DefinitionText.Placement.FIRST && alter.dependsOnOrder()) {
                    String counts = alter.addsNumbers() ? " AND " + table.counter() + " IS NULL" : "";
                    facts.add(when(table.isOrdered() + counts, Fact.ORDERED));
                }
            });
        }
        return "CONCAT_WS(','," + String.join(",", facts) + ")";
    }

    private static String when(String condition, Enum<?> word) {
        return "IF(" + condition + ",'" + word.name() + "',NULL)";
    }

    private static boolean isRecent(DefinitionSetting setting) {
        return setting == DefinitionSetting.BLOCK_ENCRYPTION_MODE;
    }

    /** Returns the flags of the global {@code old_mode}, each prefixed with a comma. */
    String globalOldMode() {
        return words.stream()
                .filter(word -> word.startsWith("+"))
                .collect(Collectors.joining())
                .replace('+', ',');
    }

    boolean holds(Fact fact) {
        return words.contains(fact.name());
    }

    boolean differs(DefinitionSetting setting) {
        return words.contains(setting.name());
    }

    /** Returns the settings that this engine version supports and that clients may set. */
    List<DefinitionSetting> settings() {
        return Stream.of(DefinitionSetting.values())
                .filter(setting -> setting != DefinitionSetting.INNODB_FT_USER_STOPWORD_TABLE)
                .filter(setting -> !isRecent(setting) || holds(Fact.SINCE_11_2))
                .toList();
    }
}
