package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import java.util.ArrayList;
import java.util.List;

/** Tests a policy with an example statement for each entry of its refusal table. */
public final class RefusalTableCheck {
    private RefusalTableCheck() {}

    /**
     * Returns the example statements that {@code policy} fails to refuse, for instance because they contain no hint
     * word.
     */
    public static List<String> findUnrefused(RefusalTable table, StatementPolicy policy) {
        List<String> examples = new ArrayList<>();
        for (RefusalTable.Statement statement : table.statements()) {
            for (String second : statement.second()) {
                String rest = second.equals(RefusalTable.STRING_OR_VARIABLE)
                        ? "'x'"
                        : second.equals("ALL") ? "ALL SLAVES" : second;
                examples.add(statement.first() + " " + rest);
            }
        }
        for (RefusalTable.Variable variable : table.variables()) {
            examples.add("SET GLOBAL " + variable.name().replace("*", "x") + "=no_such_value");
        }
        for (String name : table.tables()) {
            examples.add("DELETE FROM mysql." + name);
        }
        examples.removeIf(sql -> policy.findRefusal(sql, true).isPresent());
        return examples;
    }
}
