package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.DefinitionSetting;
import io.shareddb.engine.mysql.sql.DynamicSql;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Makes the engine itself look at statements that are put together where no proxy sees them: in routines, events and
 * blocks. One that would have another result on each node is replaced by an error. The check is plain SQL, so a dump of
 * such a routine works on any MariaDB. Stateless.
 */
final class DynamicSqlGuard {
    private static final String ADVICE = "from dynamic SQL; send it as a separate statement";
    private static final String REFUSAL =
            "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1290, MESSAGE_TEXT='Shared DB cannot replicate this " + ADVICE
                    + "'";

    /** See {@code Grants}. */
    private static final String OWN_ROLE = "^\\s*(GRANT|REVOKE)\\b(?!.*\\bON\\b).*\\bCURRENT_(USER|ROLE)\\b";

    private static final String DEFINITION = "^\\s*(ALTER|CREATE)\\b(?!.*\\b(TEMPORARY|SELECT)\\b).*";

    private DynamicSqlGuard() {}

    /** {@code expression}, which yields a statement, with the check around it unless it has one. */
    static String around(String expression, List<DefinitionSetting> settings, boolean backslashEscapes) {
        if (expression.contains(ADVICE)) {
            return expression;
        }
        UnaryOperator<String> literal = text -> SqlBlock.literal(text, backslashEscapes);
        List<String> refused = new ArrayList<>(List.of(literal.apply(DynamicSql.OPEN_ALTER + "|" + OWN_ROLE)));
        for (DefinitionSetting setting : settings) {
            setting.use()
                    .ifPresent(use ->
                            refused.add("IF(" + setting.isGlobal() + ",NULL," + literal.apply(DEFINITION + use) + ")"));
        }
        String bytes = "CAST(" + expression + " AS BINARY)";
        // The first condition spares long statements of other kinds the second one.
        return "IF(" + bytes + " REGEXP " + literal.apply("(?i)(ALTER|CREATE|GRANT|REVOKE)\\s")
                + " AND REGEXP_REPLACE(" + bytes + ", " + literal.apply(DynamicSql.QUOTED)
                + ", ' x ') REGEXP CONCAT_WS('|'," + String.join(",", refused)
                + "), " + literal.apply(REFUSAL) + ", " + expression + ")";
    }
}
