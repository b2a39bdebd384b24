package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.proxy.mysql.sql.SystemVariableNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The account, roles and variables that an engine gave a new connection. A single server fixes them at the login. The
 * proxy therefore keeps those of a session's first connection, and restores them on every later one. Immutable.
 *
 * @param values the values of {@link #FACTS}, of {@code variables}, and of the global tracking variables
 */
public record LoginDefaults(List<String> variables, List<String> values) {
    private static final List<String> FACTS = List.of(
            "CURRENT_USER()",
            "IFNULL(CURRENT_ROLE(), 'NONE')",
            "@@max_user_connections",
            "IFNULL(LENGTH(@@init_connect), 0)",
            "@@GLOBAL.wait_timeout",
            "@@GLOBAL.interactive_timeout",
            "@@max_connections");
    private static final String GLOBAL_TRACKERS = TrackedChanges.INHERITED.stream()
            .map(name -> ", IFNULL(@@GLOBAL." + name + ", '')")
            .collect(Collectors.joining());
    static final List<String> TRANSACTION_TIMEOUTS =
            List.of("idle_transaction_timeout", "idle_write_transaction_timeout", "idle_readonly_transaction_timeout");
    private static final String RECENT =
            "transaction_read_only transaction_isolation block_encryption_mode explicit_defaults_for_timestamp";
    private static final String MARIADB_ONLY =
            " max_statement_time old_mode default_regex_flags check_constraint_checks "
                    + String.join(" ", TRANSACTION_TIMEOUTS);
    private static final List<String> MYSQL = withCommon(RECENT + " max_execution_time");
    private static final List<String> MARIADB = withCommon(RECENT + MARIADB_ONLY);
    private static final List<String> OLD_MARIADB = withCommon("tx_read_only tx_isolation" + MARIADB_ONLY);
    private static final Map<List<String>, String> QUERIES = Stream.of(MYSQL, MARIADB, OLD_MARIADB)
            .collect(Collectors.toUnmodifiableMap(variables -> variables, LoginDefaults::buildQuery));
    private static final int RENAMED_VARIABLES = 2;
    private static final Pattern OLD_VERSION = Pattern.compile("(5[.]5[.]5-)?(10|11[.][01])[.]");
    private static final Pattern NUMBER = Pattern.compile("[\\d.]+");

    private static List<String> withCommon(String names) {
        return Stream.concat(Stream.of(names.split(" ")), SystemVariableNames.AFFECTING_RESULTS.stream())
                .toList();
    }

    private static List<String> variablesOf(String version) {
        if (!version.contains("MariaDB")) {
            return MYSQL;
        }
        return OLD_VERSION.matcher(version).lookingAt() ? OLD_MARIADB : MARIADB;
    }

    /** Returns the variable that makes a session read-only on an engine of {@code version}. */
    public static String readOnlyVariable(String version) {
        return variablesOf(version).get(0);
    }

    /** Returns the query for an engine of {@code version}, whose single value {@link #parse} accepts. */
    public static String query(String version) {
        return Objects.requireNonNull(QUERIES.get(variablesOf(version)));
    }

    private static String buildQuery(List<String> variables) {
        return "SELECT CONCAT_WS(CHAR(0), " + String.join(", ", FACTS) + ", @@" + String.join(", @@", variables)
                + GLOBAL_TRACKERS + ") LIMIT 1";
    }

    /** Parses the result of {@link #query}. Most sessions have the same values, so they share the strings. */
    public static LoginDefaults parse(String version, String result) {
        return new LoginDefaults(
                variablesOf(version),
                Stream.of(result.split("\0", -1)).map(String::intern).toList());
    }

    /** Returns the account in the format of {@code CURRENT_USER()}. */
    public String account() {
        return values.get(0);
    }

    public int maxConnections() {
        return Integer.parseInt(values.get(6));
    }

    boolean limitsConnections() {
        return !values.get(2).equals("0");
    }

    public boolean autocommit() {
        return value("autocommit").matches("1|ON");
    }

    boolean readsUncommitted() {
        return values.get(FACTS.size() + 1).equals("READ-UNCOMMITTED"); // The variable's name depends on the version.
    }

    public String sqlMode() {
        return value("sql_mode");
    }

    public boolean runsInitConnect() {
        return !values.get(3).equals("0");
    }

    /** Returns the global idle timeout for a kind of client, or empty if it has the engines' default of 8 hours. */
    public Optional<Duration> idleTimeout(boolean interactive) {
        String seconds = values.get(interactive ? 5 : 4);
        return seconds.equals("28800") ? Optional.empty() : Optional.of(Duration.ofSeconds(Long.parseLong(seconds)));
    }

    String value(String variable) {
        return values.get(FACTS.size() + variables.indexOf(variable));
    }

    /** Returns the global value of one of {@link TrackedChanges#INHERITED}. */
    String globalTracker(String variable) {
        return values.get(FACTS.size() + variables.size() + TrackedChanges.INHERITED.indexOf(variable));
    }

    /** Returns whether a connection that started with {@code other} has this account, and needs nothing restored. */
    public boolean matches(LoginDefaults other) {
        return account().equals(other.account())
                && restoreRoles(other).isEmpty()
                && restoreVariables(other).isEmpty();
    }

    /** Returns the statement that activates these roles on a connection that started with {@code other}. */
    public Optional<String> restoreRoles(LoginDefaults other) {
        String roles = values.get(1); // MySQL quotes the names itself.
        return Optional.of("SET ROLE "
                        + (variables.equals(MYSQL) || roles.equals("NONE") ? roles : Quoting.identifier(roles)))
                .filter(sql -> !roles.equals(other.values.get(1)));
    }

    /**
     * Returns the statements that set these variables on a connection that started with {@code other}. Its engine may
     * be of another series, which lacks some variables and has other names for the first two.
     */
    public List<String> restoreVariables(LoginDefaults other) {
        if (equals(other)) {
            return List.of();
        }
        List<String> statements = new ArrayList<>();
        for (int i = 0; i < variables.size(); i++) {
            String name = (i < RENAMED_VARIABLES ? other.variables : variables).get(i);
            String value = values.get(FACTS.size() + i);
            if (other.variables.contains(name) && !value.equals(other.value(name))) {
                statements.add(
                        "SET SESSION " + name + " = " + (NUMBER.matcher(value).matches() ? value : "'" + value + "'"));
            }
        }
        return Collections.unmodifiableList(statements);
    }
}
