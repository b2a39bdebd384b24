package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.variables.VariableCatalog.Range;
import io.shareddb.engine.mysql.variables.VariableCatalog.Variable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a value for one variable without changing the engine. A method throws an {@link IllegalArgumentException}
 * whose message says what was expected.
 *
 * @param values the engine's current values
 */
public record ValueCheck(String name, Variable variable, Map<String, String> values) {
    /** {@code SHOW VARIABLES} cuts a longer value, so the other engines would get only its start. */
    private static final int MAX_LENGTH = 1024;

    private static final Pattern SIZE = Pattern.compile("(?i)(\\d+)([KMGT])");

    /** The values below which the engine accepts a variable, but cannot serve its node. */
    private static final Map<String, Long> MINIMUMS =
            Map.of(VariableRules.BUFFER_POOL, 16L << 20, "max_allowed_packet", 1L << 20, "thread_stack", 256L << 10);

    /** The words that MySQL does not list, and those of which some would break the engine or risk its data. */
    private static final Map<String, List<String>> CHOICES = Map.of(
            "thread_handling", List.of("one-thread-per-connection", "pool-of-threads"),
            "innodb_flush_method", List.of("fsync", "O_DSYNC", "O_DIRECT", "O_DIRECT_NO_FSYNC"),
            "myisam_recover_options", List.of("OFF", "DEFAULT", "BACKUP", "FORCE", "BACKUP,FORCE", "BACKUP,QUICK"));

    /** Returns the value in the form in which the engine reports it, as far as that is known. */
    public String validate(AdminSession session, String text) {
        String value = normalize(text);
        checkLimits(value);
        // The check of a pool size already starts a resize in some releases.
        if (variable.readOnly() || name.equals(VariableRules.BUFFER_POOL)) {
            return checkDescription(value);
        }
        checkOnEngine(session, value);
        return value;
    }

    private String current() {
        return values.getOrDefault(name, "");
    }

    private boolean isNumeric() {
        return isNumber(current());
    }

    private static boolean isNumber(String text) {
        return Assignments.NUMBER.matcher(text).matches();
    }

    String normalize(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("at most " + MAX_LENGTH + " characters");
        }
        Matcher size = SIZE.matcher(text);
        if (isNumeric() && size.matches()) {
            int shift = 10 * ("KMGT".indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1);
            return new BigInteger(size.group(1)).shiftLeft(shift).toString();
        }
        if (current().matches("ON|OFF") && text.matches("(?i)1|on|true|0|off|false")) {
            return text.matches("(?i)1|on|true") ? "ON" : "OFF";
        }
        return text;
    }

    /** Checks the limits that the engine does not enforce, or enforces by silently changing a value. */
    void checkLimits(String value) {
        if (!isNumber(value)) {
            return;
        }
        BigDecimal number = new BigDecimal(value);
        Long minimum = MINIMUMS.get(name);
        if (minimum != null && number.compareTo(BigDecimal.valueOf(minimum)) < 0) {
            throw new IllegalArgumentException("at least " + minimum);
        }
        if (name.equals("innodb_io_capacity") && compare(number, "innodb_io_capacity_max") > 0) {
            throw new IllegalArgumentException("at most innodb_io_capacity_max; raise that setting first");
        }
        if (name.equals("innodb_io_capacity_max") && compare(number, "innodb_io_capacity") < 0) {
            throw new IllegalArgumentException("at least innodb_io_capacity; lower that setting first");
        }
    }

    private int compare(BigDecimal number, String other) {
        return number.compareTo(new BigDecimal(values.getOrDefault(other, number.toPlainString())));
    }

    /** Checks a value against the engine's description, and returns it in the engine's spelling. */
    String checkDescription(String value) {
        if (isNumeric()) {
            checkNumber(value);
            return new BigInteger(value).toString();
        }
        List<String> choices = CHOICES.getOrDefault(name, List.of("ON", "OFF")).stream()
                .filter(choice ->
                        !choice.equals("pool-of-threads") || variable.choices().contains(choice))
                .toList();
        return choices.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("one of " + String.join(", ", choices)));
    }

    private void checkNumber(String value) {
        if (!value.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("a whole number, which may end in K, M or G");
        }
        BigDecimal number = new BigDecimal(value);
        Optional<Range> violated = variable.range()
                .filter(range -> number.compareTo(range.min()) < 0 || number.compareTo(range.max()) > 0);
        if (violated.isPresent()) {
            throw new IllegalArgumentException(
                    violated.get().min() + " to " + violated.get().max());
        }
        if (variable.step() > 1 && Long.parseLong(value) % variable.step() != 0) {
            throw new IllegalArgumentException("a multiple of " + variable.step());
        }
    }

    private void checkOnEngine(AdminSession session, String value) {
        String mode = session.value("SELECT @@SESSION.sql_mode");
        session.execute("SET SESSION sql_mode='STRICT_ALL_TABLES'"); // In other modes, the engine clamps a number.
        try {
            Assignments.withLiteral(
                    value, expression -> Assignments.check(session, Quoting.identifier(name), expression));
        } catch (SQLException e) {
            Assignments.requireAnswer(e);
            if (current().matches("\\d+")) {
                checkNumber(value); // This gives a more helpful message.
            }
            String choices = variable.choices().isEmpty() ? "" : ", from " + String.join(", ", variable.choices());
            throw new IllegalArgumentException("a value that the engine accepts" + choices + ": " + e.getMessage(), e);
        } finally {
            session.execute("SET SESSION sql_mode=" + Quoting.string(mode));
        }
    }
}
