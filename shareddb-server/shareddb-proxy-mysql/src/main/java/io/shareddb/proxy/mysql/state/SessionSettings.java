package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The session state that can be replayed on another engine connection: the default database, and the {@code SET}
 * statements that assign constants to session variables, in their original order. Event loop only.
 *
 * <p>An entry replaces an earlier one that sets exactly the same variables. Each entry has a version. A connection is
 * up to date once it has executed all entries up to {@link #version()} and has the same {@link Backend#database}.
 */
public final class SessionSettings {
    /** The threshold for {@link #isNearlyFull}. It leaves room for the entries that one more command may add. */
    private static final int NEARLY_FULL_ENTRIES = 64;

    private static final long ENTRY_BYTES = 128;
    private static final long NAME_BYTES = 48;
    private static final int MAX_ENTRIES = 2 * NEARLY_FULL_ENTRIES;
    private static final Set<String> ACCESS_MODE_VARIABLES = Set.of("tx_read_only", "transaction_read_only");
    private static final Set<String> PARSER_SETTINGS = Set.of(
            "sql_mode", "character_set_client", "character_set_connection", Statement.Effect.SETS_CHARSET.name());
    private static final Pattern VARIABLE_NAME = Pattern.compile("[a-z0-9_]+");

    private static final Pattern WAIT_TIMEOUT =
            Pattern.compile("\\bwait_timeout`?\\s*:?=\\s*(\\d{1,8})\\b", Pattern.CASE_INSENSITIVE);

    private static final Pattern AUTO_IS_NULL =
            Pattern.compile("\\bsql_auto_is_null`?\\s*:?=\\s*'?(?:1|on|true)\\b", Pattern.CASE_INSENSITIVE);

    private static final Set<String> ISOLATION_SETTINGS =
            Set.of("tx_isolation", "transaction_isolation", Statement.Effect.SETS_ISOLATION.name());

    /** The engines also accept the number of a level. */
    private static final Pattern READ_UNCOMMITTED =
            Pattern.compile("UNCOMMITTED|_isolation[`\"]?\\s*:?=\\s*(?:[+-]?0+|FALSE)\\b", Pattern.CASE_INSENSITIVE);

    private final List<Entry> entries = new ArrayList<>();
    private long version;
    private long retainedBytes;
    private boolean overflowed;
    private boolean mayWarn;
    private String database = "";
    private boolean autoIsNull;
    private @Nullable Boolean readsUncommitted;
    private @Nullable Duration waitTimeout;
    private @Nullable String insertId;
    private @Nullable String userVariables;

    /**
     * One recorded setting.
     *
     * @param version its position in the order, from 1
     * @param names the {@linkplain Statement#settingNames names} of the settings that it changes
     * @param sql the statement
     * @param leaderOnly whether it is a transaction setting, which must not be replayed on a read-only connection
     */
    public record Entry(long version, List<String> names, String sql, boolean leaderOnly) {}

    /** Adds a statement that succeeded. */
    public void add(List<String> names, String sql, boolean leaderOnly) {
        entries.removeIf(entry -> entry.names().equals(names));
        if (entries.size() == MAX_ENTRIES) {
            overflowed = true;
        } else {
            entries.add(new Entry(++version, names, sql, leaderOnly));
        }
        retainedBytes = entries.stream()
                .mapToLong(entry ->
                        ENTRY_BYTES + retainedBytes(entry.names()) + entry.sql().length())
                .sum();
        if (names.contains("wait_timeout")) {
            Matcher seconds = WAIT_TIMEOUT.matcher(sql);
            waitTimeout = seconds.find() ? Duration.ofSeconds(Long.parseLong(seconds.group(1))) : null;
        }
        if (names.stream().anyMatch(ISOLATION_SETTINGS::contains)) {
            readsUncommitted = READ_UNCOMMITTED.matcher(sql).find();
        }
        if (names.contains("sql_auto_is_null")) {
            autoIsNull = AUTO_IS_NULL.matcher(sql).find();
        }
    }

    /**
     * Adds a variable with the value that the engine reported.
     *
     * @param value the value, or empty for NULL
     * @param numeric whether the value must be written without quotes
     * @return false if the assignment cannot be written as SQL
     */
    public boolean addValue(String variable, Optional<String> value, boolean numeric) {
        String text = value.orElse("");
        if (text.indexOf('\\') >= 0 || !VARIABLE_NAME.matcher(variable).matches()) {
            return false;
        }
        boolean isNull = value.isEmpty() || (text.isEmpty() && variable.startsWith("character_set_"));
        boolean disablesAutocommit = variable.equals("autocommit") && !(text.equals("ON") || text.equals("1"));
        String sql = "SET SESSION " + variable + " = "
                + (isNull ? "NULL" : numeric ? text : "'" + text.replace("'", "''") + "'");
        add(List.of(variable), sql, disablesAutocommit || ACCESS_MODE_VARIABLES.contains(variable));
        return true;
    }

    /**
     * Returns whether {@code SQL_AUTO_IS_NULL} is on. A read may then select the session's last inserted row, which
     * only the connection to the leader knows.
     */
    boolean autoIsNull() {
        return autoIsNull;
    }

    /** Returns whether the session has set the isolation level {@code READ UNCOMMITTED}, or null if it has set none. */
    @Nullable
    Boolean readsUncommitted() {
        return readsUncommitted;
    }

    /** Returns the recorded statements that assign {@code variable}, whose name is in lower case. */
    public Stream<String> statementsFor(String variable) {
        return entries.stream()
                .filter(entry -> entry.names().contains(variable))
                .map(Entry::sql);
    }

    /** Returns the value of {@code SET wait_timeout}, or empty if the session has not set it. */
    public Optional<Duration> waitTimeout() {
        return Optional.ofNullable(waitTimeout);
    }

    /** Records the session's {@code LAST_INSERT_ID()}, which each new connection gets; null if it is lost. */
    void insertId(@Nullable String id) {
        insertId = id;
    }

    /** Records the assignments of the session's user variables, which each new connection gets. */
    void userVariables(String assignments) {
        userVariables = assignments;
    }

    /** Returns the statement that a new connection to the leader must execute first. */
    public Optional<String> initialStatement() {
        return Stream.of(insertId == null ? null : "SESSION last_insert_id = " + insertId, userVariables)
                .filter(Objects::nonNull)
                .reduce((first, second) -> first + ", " + second)
                .map(assignments -> "SET " + assignments);
    }

    /** Records the default database, which is empty for none. */
    public void database(String name) {
        database = name;
    }

    /** Returns the default database, or an empty string if there is none. */
    public String database() {
        return database;
    }

    /**
     * Returns whether there are so many entries that further ones may not fit. The session must then execute all
     * statements on one connection.
     */
    boolean isNearlyFull() {
        return entries.size() >= NEARLY_FULL_ENTRIES;
    }

    /** Returns whether settings were dropped, so that the session cannot be restored on another connection. */
    boolean overflowed() {
        return overflowed;
    }

    /** Records that a command which may have added an entry has raised a warning or an error. */
    public void onWarning() {
        mayWarn = true;
    }

    /** Returns whether a replay of the entries may leave a warning behind. */
    public boolean mayWarn() {
        return mayWarn;
    }

    /** Returns the statements that have changed how the engine parses SQL. */
    public List<String> parserSettings() {
        return entries.stream()
                .filter(entry -> entry.names().stream().anyMatch(PARSER_SETTINGS::contains))
                .map(Entry::sql)
                .toList();
    }

    public long version() {
        return version;
    }

    /**
     * Returns the entries that a connection still needs if it has executed all entries up to version {@code
     * appliedVersion}.
     */
    public List<Entry> entriesAfter(long appliedVersion, boolean leader) {
        if (appliedVersion == version) {
            return List.of();
        }
        return entries.stream()
                .filter(entry -> entry.version() > appliedVersion && (leader || !entry.leaderOnly()))
                .toList();
    }

    public long retainedBytes() {
        return retainedBytes;
    }

    /** Returns an estimate of the heap that {@code names} occupy, in bytes. */
    static long retainedBytes(List<String> names) {
        long bytes = 0;
        for (String name : names) {
            bytes += NAME_BYTES + name.length();
        }
        return bytes;
    }
}
