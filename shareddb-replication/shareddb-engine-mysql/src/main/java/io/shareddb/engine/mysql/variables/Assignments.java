package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.Quoting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and assigns global variables, whose values are texts as {@code SHOW VARIABLES} reports them. Stateless. */
public final class Assignments {
    /** The error for an assignment to a variable that the engine reads only when it starts. */
    static final int READ_ONLY_VARIABLE = 1238;

    static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

    /** Receives a value as an SQL expression. */
    @FunctionalInterface
    interface Assignment {
        void run(String expression) throws SQLException;
    }

    private Assignments() {}

    /** Returns the global variables under all of their names. */
    public static Map<String, String> readAll(AdminSession session) {
        Map<String, String> values = new HashMap<>();
        for (Map<String, @Nullable String> row : session.rows("SHOW GLOBAL VARIABLES")) {
            values.put(AdminSession.text(row, "variable_name"), AdminSession.text(row, "value"));
        }
        return values;
    }

    /** Returns the global variables, each under its {@linkplain VariableRules#resolve one name}. */
    public static Map<String, String> read(AdminSession session) {
        Map<String, String> values = readAll(session);
        Set<String> present = Set.copyOf(values.keySet());
        values.keySet().removeIf(name -> !VariableRules.resolve(name, present).equals(name));
        return values;
    }

    /** Returns the values that MySQL keeps for its next start, for the {@code present} variables. */
    public static Map<String, String> readPersisted(AdminSession session, Set<String> present) {
        Map<String, String> values = new HashMap<>();
        for (Map<String, @Nullable String> row : session.rows(
                "SELECT variable_name AS n, variable_value AS v FROM performance_schema.persisted_variables")) {
            values.put(AdminSession.text(row, "n"), AdminSession.text(row, "v"));
        }
        values.keySet().retainAll(present);
        return values;
    }

    /** Returns the SQL literal for a value that is neither NULL nor a text of digits. */
    public static String literal(String value) {
        return NUMBER.matcher(value).matches() ? value : Quoting.string(value);
    }

    /** Runs {@code assignment} with the literal of the variable's type, which a value does not reveal. */
    static void withLiteral(String value, Assignment assignment) throws SQLException {
        try {
            assignment.run(literal(value));
        } catch (SQLException e) {
            requireAnswer(e);
            if (value.isEmpty()) {
                assignment.run("NULL"); // SHOW VARIABLES reports NULL as an empty text.
            } else if (e.getErrorCode() == EngineErrors.WRONG_VARIABLE_TYPE) {
                assignment.run(Quoting.string(value));
            } else {
                throw e;
            }
        }
    }

    /** Throws unless {@code failure} is the engine's refusal, as opposed to a lost connection. */
    public static void requireAnswer(SQLException failure) {
        if (failure.getErrorCode() == 0 || EngineErrors.ENGINE_UNAVAILABLE.contains(failure.getErrorCode())) {
            throw new EngineException("cannot set a global variable: " + failure.getMessage(), failure);
        }
    }

    /**
     * Sets a global variable. From a list, it takes the items that this engine knows, because another series may have
     * recorded the list.
     *
     * @param value null for the engine's compiled default
     * @return the items that were left out
     */
    public static List<String> set(AdminSession session, String name, @Nullable String value) throws SQLException {
        String variable = Quoting.identifier(name);
        Assignment assignment = expression -> session.executeRaw("SET GLOBAL " + variable + "=" + expression);
        if (value == null) {
            assignment.run("DEFAULT");
            return List.of();
        }
        try {
            withLiteral(value, assignment);
            return List.of();
        } catch (SQLException e) {
            if (e.getErrorCode() != EngineErrors.WRONG_VARIABLE_VALUE || !value.contains(",")) {
                throw e;
            }
            List<String> known = new ArrayList<>();
            List<String> unknown = new ArrayList<>();
            for (String item : value.split(",", -1)) {
                (isKnownItem(session, variable, item) ? known : unknown).add(item);
            }
            if (known.isEmpty()) {
                throw e;
            }
            assignment.run(Quoting.string(String.join(",", known)));
            return List.copyOf(unknown);
        }
    }

    private static boolean isKnownItem(AdminSession session, String variable, String item) {
        try {
            check(session, variable, Quoting.string(item));
            return true;
        } catch (SQLException e) {
            requireAnswer(e);
            return false;
        }
    }

    /**
     * Lets the engine check an assignment without making it. An engine checks all assignments of a statement before it
     * makes one, and the second one here always fails.
     */
    static void check(AdminSession session, String variable, String expression) throws SQLException {
        try {
            session.executeRaw("SET GLOBAL " + variable + "=" + expression + ", SESSION sql_notes='never'");
        } catch (SQLException e) {
            boolean secondFailed = e.getErrorCode() == EngineErrors.WRONG_VARIABLE_VALUE
                    && String.valueOf(e.getMessage()).matches("(?s)[^']*'sql_notes'.*'never'[^']*");
            if (!secondFailed) {
                throw e;
            }
        }
    }

    /** Sets the value that MySQL keeps for its next start, or removes it if {@code value} is null. */
    public static void persist(AdminSession session, String name, @Nullable String value) throws SQLException {
        String variable = Quoting.identifier(name);
        if (value == null) {
            session.executeRaw("RESET PERSIST IF EXISTS " + variable);
        } else {
            withLiteral(value, expression -> session.executeRaw("SET PERSIST_ONLY " + variable + "=" + expression));
        }
    }
}
