package io.shareddb.replication.engine.mysql;

import io.shareddb.replication.engine.DefinitionDialect;
import io.shareddb.replication.engine.StatementPolicy.Refusal;
import io.shareddb.replication.engine.parser.AlterTable;
import io.shareddb.replication.engine.parser.DefinitionText;
import io.shareddb.replication.engine.parser.DefinitionText.Definition;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * MySQL itself refuses nearly all defaults that its replicas would compute differently (error 1674). What it lets
 * through and does not carry in its binlog is refused here.
 */
final class MySqlDefinitionDialect implements DefinitionDialect {
    private static final List<Setting> NOT_CARRIED = List.of(
            new Setting("default_week_format", "0", "ALTER|CREATE", "\\bWEEK\\s*(?:\\((?![^(),]*,)|FROM\\b)"),
            new Setting("div_precision_increment", "4", "ALTER", "(?<![*])/(?![*])"),
            new Setting("insert_id", "0", "ALTER", "\\b(?:AUTO_INCREMENT|SERIAL)\\b"),
            new Setting("block_encryption_mode", "'aes-128-ecb'", "ALTER", "\\bAES_(?:EN|DE)CRYPT\\b"),
            new Setting(
                    "innodb_ft_enable_stopword",
                    "@@GLOBAL.innodb_ft_enable_stopword",
                    "ALTER|CREATE",
                    "\\bFULLTEXT\\b"),
            new Setting(
                    "innodb_ft_user_stopword_table",
                    "@@GLOBAL.innodb_ft_user_stopword_table",
                    "ALTER|CREATE",
                    "\\bFULLTEXT\\b"));

    private static final String ORDER = "order";
    private static final Refusal UNORDERED = new Refusal(
            "ALTER TABLE … ADD … AUTO_INCREMENT on a table without a key",
            "each engine would number the rows in an order of its own; create a new table with the key, fill it by INSERT … SELECT,"
                    + " then rename it");

    /**
     * A session variable that shapes definitions or computed values, and that a query event does not carry.
     *
     * @param usual an expression for the value that appliers have
     * @param verbs a regular expression for the statements that it matters in
     * @param use one for what depends on it there
     */
    private record Setting(String name, String usual, String verbs, String use) {
        String nameIfChanged() {
            return "IF(@@" + name + "<=>" + usual + ",NULL,'" + name + "')";
        }

        boolean shapes(String sql) {
            Matcher start = Pattern.compile("(?i)(?:^|;|[*]/|/[*]!\\d*+|\\n)\\s*+(?:" + verbs + ")\\s")
                    .matcher(sql);
            return start.find() && Pattern.compile("(?i)" + use).matcher(sql).find(start.end());
        }

        Refusal refusal() {
            return new Refusal(
                    "this definition under " + name,
                    "the setting does not reach the other nodes; send SET " + name + " = " + usual + " before it");
        }
    }

    @Override
    public boolean concerns(CharSequence sql) {
        return DefinitionText.mayDefine(sql);
    }

    /** Names what would make the engines differ: settings that are not at their defaults, and rows without an order. */
    @Override
    public String question(String sql, boolean backslashEscapes) {
        List<Definition> definitions = DefinitionText.of(sql, backslashEscapes, false);
        String unordered = definitions.size() == 1
                ? definitions
                        .get(0)
                        .alter()
                        .filter(AlterTable::addsNumbers)
                        .map(MySqlDefinitionDialect::hasUnorderedRows)
                        .orElse("0")
                : "0";
        return "SELECT CONCAT_WS(',',"
                + NOT_CARRIED.stream().map(Setting::nameIfChanged).collect(Collectors.joining(",")) + ",IF(" + unordered
                + ",'" + ORDER + "',NULL))";
    }

    private static String hasUnorderedRows(AlterTable alter) {
        String place = "table_schema=" + (alter.database().isEmpty() ? "DATABASE()" : literal(alter.database()))
                + " AND table_name=" + literal(alter.name());
        return "NOT EXISTS (SELECT 1 FROM information_schema.statistics WHERE " + place
                + " AND non_unique=0 GROUP BY index_name"
                + " HAVING SUM(nullable='YES' OR sub_part IS NOT NULL OR column_name IS NULL)=0)"
                + " AND (SELECT COUNT(*) FROM (SELECT 1 FROM " + alter.table() + " LIMIT 2) some)=2";
    }

    private static String literal(String text) {
        return "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.ISO_8859_1)) + "'";
    }

    @Override
    public Rewriting rewrite(String sql, boolean backslashEscapes, String answer, Predicate<String> isTemporary) {
        Optional<Refusal> refusal = answer.contains(ORDER)
                ? Optional.of(UNORDERED)
                : NOT_CARRIED.stream()
                        .filter(setting -> answer.contains(setting.name()) && setting.shapes(sql))
                        .findFirst()
                        .map(Setting::refusal);
        return new Rewriting(sql, false, refusal);
    }
}
