package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads an engine's descriptions of its global variables. Stateless. */
public final class VariableCatalog {
    private static final String MARIADB = "SELECT LOWER(variable_name) AS name, variable_comment AS description,"
            + " read_only, numeric_min_value AS low, numeric_max_value AS high, numeric_block_size AS step,"
            + " enum_value_list AS choices FROM information_schema.system_variables";

    /**
     * The description of one variable.
     *
     * @param step the number of which a value must be a multiple, or 0 if it is unknown
     * @param choices the permitted words; empty if they are unknown
     */
    public record Variable(
            String description, boolean readOnly, Optional<Range> range, long step, List<String> choices) {}

    /** The inclusive bounds of a number. */
    public record Range(BigDecimal min, BigDecimal max) {}

    /** The source of a variable's current value. */
    public enum Origin {
        DEFAULT,
        /** The command line or an option file. */
        OPTION,
        /** {@code SET GLOBAL} or {@code SET PERSIST}, which also hides the value of any option. */
        STATEMENT
    }

    private VariableCatalog() {}

    /** Describes the variables with the given {@code names}. The result holds until the engine stops. */
    public static Map<String, Variable> read(AdminSession session, Set<String> names) {
        Map<String, Variable> variables = isMariaDb(session) ? readMariaDb(session) : readMySql(session, names);
        variables.keySet().retainAll(names);
        return variables;
    }

    private static boolean isMariaDb(AdminSession session) {
        return session.value("SELECT VERSION()").contains("MariaDB");
    }

    private static Map<String, Variable> readMariaDb(AdminSession session) {
        Map<String, Variable> variables = new HashMap<>();
        for (Map<String, @Nullable String> row : session.rows(MARIADB)) {
            String step = AdminSession.text(row, "step");
            String choices = AdminSession.text(row, "choices");
            variables.put(
                    AdminSession.text(row, "name"),
                    new Variable(
                            firstSentence(AdminSession.text(row, "description")),
                            AdminSession.text(row, "read_only").equals("YES"),
                            range(row),
                            step.matches("\\d{1,18}") ? Long.parseLong(step) : 0,
                            choices.isEmpty() ? List.of() : List.of(choices.split(",", -1))));
        }
        return variables;
    }

    private static Map<String, Variable> readMySql(AdminSession session, Set<String> names) {
        Map<String, String> descriptions = new HashMap<>();
        if (Catalog.of(session).hasTable("performance_schema", "variables_metadata")) { // since MySQL 9.0
            session.rows("SELECT variable_name AS name, documentation FROM performance_schema.variables_metadata")
                    .forEach(row -> descriptions.put(
                            AdminSession.text(row, "name"), firstSentence(AdminSession.text(row, "documentation"))));
        }
        Map<String, Optional<Range>> ranges = new HashMap<>();
        session.rows("SELECT variable_name AS name, min_value AS low, max_value AS high"
                        + " FROM performance_schema.variables_info")
                .forEach(row -> ranges.put(AdminSession.text(row, "name"), range(row)));
        Map<String, Variable> variables = new HashMap<>();
        for (String name : names) {
            variables.put(
                    name,
                    new Variable(
                            descriptions.getOrDefault(name, ""),
                            isReadOnly(session, name),
                            ranges.getOrDefault(name, Optional.empty()),
                            0,
                            List.of()));
        }
        return variables;
    }

    /** MySQL has no table with this property, but checks it before it evaluates the value, which here always fails. */
    private static boolean isReadOnly(AdminSession session, String name) {
        try {
            session.executeRaw("SET GLOBAL " + Quoting.identifier(name) + "=(SELECT 1 UNION SELECT 2)");
            return false;
        } catch (SQLException e) {
            Assignments.requireAnswer(e);
            return e.getErrorCode() == Assignments.READ_ONLY_VARIABLE;
        }
    }

    private static Optional<Range> range(Map<String, @Nullable String> row) {
        String low = AdminSession.text(row, "low");
        String high = AdminSession.text(row, "high");
        boolean known = Assignments.NUMBER.matcher(low).matches()
                && Assignments.NUMBER.matcher(high).matches()
                && !low.equals(high);
        return known ? Optional.of(new Range(new BigDecimal(low), new BigDecimal(high))) : Optional.empty();
    }

    private static String firstSentence(String text) {
        return text.strip().split("(?<=[a-z)]\\.)\\s+(?=[A-Z])", 2)[0];
    }

    /** Returns the source of each variable's current value. */
    public static Map<String, Origin> origins(AdminSession session) {
        String sql = isMariaDb(session)
                ? "SELECT LOWER(variable_name) AS name, global_value_origin AS origin"
                        + " FROM information_schema.system_variables"
                : "SELECT variable_name AS name, variable_source AS origin FROM performance_schema.variables_info";
        return session.rows(sql).stream()
                .collect(Collectors.toMap(
                        row -> AdminSession.text(row, "name"),
                        row -> switch (AdminSession.text(row, "origin")) {
                            case "COMPILE-TIME", "COMPILED", "AUTO", "" -> Origin.DEFAULT;
                            case "SQL", "DYNAMIC", "PERSISTED" -> Origin.STATEMENT;
                            default -> Origin.OPTION;
                        },
                        (first, _) -> first));
    }
}
