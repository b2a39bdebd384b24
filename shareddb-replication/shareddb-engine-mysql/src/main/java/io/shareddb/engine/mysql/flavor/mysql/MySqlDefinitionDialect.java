package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.flavor.DefinitionDialect;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.DefaultExpression;
import io.shareddb.engine.mysql.sql.DefinitionSetting;
import io.shareddb.engine.mysql.sql.DefinitionText;
import io.shareddb.engine.mysql.sql.DefinitionText.Definition;
import io.shareddb.engine.mysql.sql.DefinitionText.Placement;
import io.shareddb.engine.mysql.sql.EarlierStatements;
import io.shareddb.engine.mysql.sql.MemoryTables;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Refuses DDL that would have different results on different MySQL engines.
 *
 * <p>MySQL itself refuses nearly all defaults that its replicas would compute differently (error 1674). This class
 * refuses the remaining statements that depend on state that is not in the binlog. Inside a routine or an event, the
 * check is embedded and the engine evaluates it at run time.
 */
final class MySqlDefinitionDialect implements DefinitionDialect {
    /** Settings that become part of a table definition or an index. */
    private static final Set<DefinitionSetting> OF_DEFINITIONS = EnumSet.of(
            DefinitionSetting.DEFAULT_WEEK_FORMAT,
            DefinitionSetting.INNODB_FT_ENABLE_STOPWORD,
            DefinitionSetting.INNODB_FT_USER_STOPWORD_TABLE);

    /** Settings that affect the values computed for existing rows. */
    private static final Set<DefinitionSetting> OF_VALUES =
            EnumSet.of(DefinitionSetting.DIV_PRECISION_INCREMENT, DefinitionSetting.BLOCK_ENCRYPTION_MODE);

    private static final int MAX_HAZARDS = 2_000;
    private static final Refusal UNORDERED = new Refusal(
            "numbering rows that have no key",
            "create a new table with the key, fill it by INSERT ... SELECT, rename it");
    private static final Refusal COUNTER = new Refusal(
            "moving AUTO_INCREMENT to a new column", "counters differ by node; add the option AUTO_INCREMENT=n");
    private static final Refusal INSERT_ID =
            new Refusal("this definition under insert_id", "send SET insert_id = 0 before it");
    private static final Refusal OWN_ID =
            new Refusal("CONNECTION_ID() for existing rows", "add the column without it, then set the default");

    /**
     * A possible cause of divergence.
     *
     * @param condition an SQL condition that is true if the engines would diverge
     */
    private record Hazard(String condition, Refusal refusal) {}

    @Override
    public boolean concerns(CharSequence sql) {
        return DefinitionText.mayDefine(sql);
    }

    /** Returns a query for the index of the first hazard whose condition is true. */
    @Override
    public String question(String sql, boolean backslashEscapes) {
        List<Hazard> hazards = hazardsOutsideRoutines(sql, backslashEscapes);
        return IntStream.range(0, hazards.size())
                .mapToObj(i -> "IF(" + hazards.get(i).condition() + "," + i + ",NULL),")
                .collect(Collectors.joining("", "SELECT CAST(COALESCE(", "NULL) AS BINARY) LIMIT 1"));
    }

    @Override
    public Rewriting rewrite(String sql, boolean backslashEscapes, String answer, Predicate<String> isTemporary) {
        if (!answer.isEmpty()) {
            Hazard real = hazardsOutsideRoutines(sql, backslashEscapes).get(Integer.parseInt(answer));
            return new Rewriting(sql, List.of(), Optional.of(real.refusal()));
        }
        return Rewriting.to(withChecksInRoutines(MemoryTables.withInnoDb(sql, backslashEscapes), backslashEscapes));
    }

    private static String withChecksInRoutines(String sql, boolean backslashEscapes) {
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (Definition definition : DefinitionText.of(sql, backslashEscapes)) {
            String text = sql.substring(definition.begin(), definition.end());
            for (Hazard hazard : definition.placement() == Placement.NESTED
                    ? hazards(definition, new EarlierStatements("", backslashEscapes))
                    : List.<Hazard>of()) {
                text = DefinitionText.onlyIf("NOT (" + hazard.condition() + ")", text, signal(hazard.refusal()));
            }
            out.append(sql, copied, definition.begin()).append(text);
            copied = definition.end();
            TextTooLargeException.check(out);
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    private static String signal(Refusal refusal) {
        return String.format(
                Locale.ROOT,
                "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1290, MESSAGE_TEXT='%.128s'",
                "Shared DB refuses " + refusal.statement() + ": " + refusal.reason());
    }

    private static List<Hazard> hazardsOutsideRoutines(String sql, boolean backslashEscapes) {
        String text = DefinitionText.prepared(sql, backslashEscapes)
                .map(first -> first.text() + ";" + sql)
                .orElse(sql);
        List<Definition> definitions = DefinitionText.of(text, backslashEscapes);
        EarlierStatements before = new EarlierStatements(definitions.isEmpty() ? "" : text, backslashEscapes);
        Set<Hazard> hazards = new LinkedHashSet<>();
        for (Definition definition : definitions) {
            if (definition.placement() != Placement.NESTED) {
                before.readUpTo(definition.begin());
                hazards.addAll(hazards(definition, before));
                TextTooLargeException.check(hazards.size(), MAX_HAZARDS, "checks");
            }
        }
        return List.copyOf(hazards);
    }

    /**
     * Returns the hazards of one DDL statement.
     *
     * @param before the statements that run after the conditions are evaluated and before the DDL statement
     */
    private static List<Hazard> hazards(Definition definition, EarlierStatements before) {
        List<Hazard> hazards = new ArrayList<>();
        for (DefinitionSetting setting : DefinitionSetting.values()) {
            boolean matters = OF_DEFINITIONS.contains(setting)
                    || (OF_VALUES.contains(setting) && definition.alter().isPresent());
            boolean asRows = definition.copiesQuery() && setting == DefinitionSetting.DEFAULT_WEEK_FORMAT;
            if (matters && !asRows && setting.shapes(definition.code())) {
                hazards.add(new Hazard(
                        before.maySet(setting.variable()) ? "TRUE" : "NOT (" + setting.isGlobal() + ")",
                        new Refusal(
                                "this definition under SESSION " + setting.variable(),
                                "use SET GLOBAL, which reaches all nodes")));
            }
        }
        definition.alter().ifPresent(alter -> {
            if (alter.columns().stream()
                    .flatMap(column -> column.value().parts().stream())
                    .anyMatch(part -> part.source() == DefaultExpression.Source.SESSION
                            && part.name().equals("CONNECTION_ID"))) {
                hazards.add(new Hazard("TRUE", OWN_ID));
            }
            alter.items().stream()
                    .filter(AlterTable.Item::numbers)
                    .findFirst()
                    .ifPresent(item -> hazards.addAll(ofNumbering(alter, item, before)));
        });
        return hazards;
    }

    private static List<Hazard> ofNumbering(AlterTable alter, AlterTable.Item item, EarlierStatements before) {
        List<Hazard> hazards = new ArrayList<>(List.of(new Hazard("@@insert_id<>0", INSERT_ID)));
        if (before.mayReplaceTable(alter.name())) {
            return hazards; // The table cannot be inspected yet.
        }
        boolean isNew =
                item.column().isPresent() || before.mayAddColumn(item.numbered().replace("`", ""));
        String rows = "(SELECT COUNT(*) FROM (SELECT 1 FROM " + alter.table() + " s"
                + (isNew ? "" : " WHERE IFNULL(s." + item.numbered() + ",0)=0") + " LIMIT 2) few)";
        String ordered = has(alter, "tables", "s.engine='InnoDB'") + " AND "
                + has(
                        alter,
                        "statistics",
                        "s.non_unique=0 GROUP BY s.index_name HAVING MAX(s.index_name='PRIMARY')"
                                + " OR SUM(s.nullable='YES' OR s.sub_part IS NOT NULL OR s.column_name IS NULL)=0");
        hazards.add(
                new Hazard(has(alter, "tables", "TRUE") + " AND NOT (" + ordered + ") AND " + rows + "=2", UNORDERED));
        if (item.column().isPresent()
                && alter.items().stream().anyMatch(other -> contains(other.text(), "^(MODIFY|CHANGE)"))
                && alter.items().stream().noneMatch(other -> contains(other.text(), "AUTO_INCREMENT[ =]+\\d"))) {

            hazards.add(new Hazard(
                    has(alter, "columns", "s.extra LIKE '%auto_increment%'") + " AND " + rows + ">0", COUNTER));
        }
        return hazards;
    }

    private static boolean contains(CharSequence text, String expression) {
        return Pattern.compile(expression, Pattern.CASE_INSENSITIVE)
                .matcher(text)
                .find();
    }

    /**
     * Returns a condition that is true if {@code view} in {@code information_schema} has a matching row for the table.
     * Temporary tables have no such rows.
     */
    private static String has(AlterTable alter, String view, String condition) {
        return "EXISTS (SELECT 1 FROM information_schema." + view + " s WHERE s.table_schema="
                + (alter.database().isEmpty() ? "DATABASE()" : literal(alter.database())) + " AND s.table_name="
                + literal(alter.name()) + " AND " + condition + ")";
    }

    private static String literal(String text) {
        return "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.ISO_8859_1)) + "'";
    }
}
