package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.proxy.mysql.programs.ProgramState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The session changes that a client wants to have reported in OK packets. These are the {@code session_track_*}
 * variables as the client sees them; the engine's own values always include what the proxy needs. A new instance has
 * the engines' defaults. Event loop only.
 */
public final class TrackedChanges {
    /** The session variable that reports the sequence number of the transaction history at the end of a statement. */
    public static final String SEQ = "shareddb_seq";

    private static final String VARIABLES = "session_track_system_variables";
    private static final String SCHEMA = "session_track_schema";
    private static final String STATE_CHANGE = "session_track_state_change";
    private static final String TRANSACTION_INFO = "session_track_transaction_info";
    private static final String GTIDS = "session_track_gtids";
    private static final Set<String> SWITCHES = Set.of(SCHEMA, STATE_CHANGE);

    /** The variables of all engines, whose global values a new session inherits. */
    static final List<String> INHERITED = List.of(VARIABLES, SCHEMA, STATE_CHANGE, TRANSACTION_INFO);

    /** MySQL keeps a list with invalid names as it was written. A value without these characters needs no escapes. */
    private static final Pattern NOT_IN_VALUE = Pattern.compile("[^\\w.,* ]");

    private static final String ALL = "*";
    private static final Set<String> DEFAULT_VARIABLES = Set.of(
            "autocommit", "character_set_client", "character_set_connection", "character_set_results", "time_zone");

    private final Map<String, String> values = new HashMap<>(Map.of(GTIDS, "OFF"));
    private Set<String> variables = DEFAULT_VARIABLES;
    private boolean seq;
    private boolean schema = true;
    private boolean state;
    private boolean gtids;
    private boolean transactionState;
    private boolean transactionSql;

    /** Returns whether the lower-case name {@code variable} is a session tracking variable. */
    public static boolean isTrackingVariable(String variable) {
        return variable.startsWith("session_track_");
    }

    /** Returns whether the client wants the sequence number to be reported. */
    public boolean seq() {
        return seq || variables.contains(ALL);
    }

    /** Returns whether the response to a statement must say more if the statement has committed. */
    public boolean reportsCommits() {
        return seq() || gtids || transactionState || variables.contains("last_gtid");
    }

    /** Returns whether even the response to {@code BEGIN} may report a change to the client. */
    boolean reportsState() {
        return state || reportsCommits();
    }

    public void seq(boolean enabled) {
        seq = enabled;
    }

    /** Returns the lower-case names of the tracked variables, where {@code *} means all. */
    public Set<String> variables() {
        return variables;
    }

    /** Takes the engine's global values for the variables that the client has not set. */
    void adoptDefaults(LoginDefaults defaults) {
        for (String variable : INHERITED) {
            if (!values.containsKey(variable)) {
                set(variable, defaults.globalTracker(variable));
            }
        }
    }

    /** Returns the values that the client has, by name, as {@code SHOW VARIABLES} displays them. */
    public Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    /** Returns an SQL expression for the client's value of {@code variable}, or empty if that is not a tracker. */
    public Optional<String> expression(String variable) {
        String value = values.get(variable);
        if (value == null) { // The session has had no backend yet.
            return INHERITED.contains(variable) ? Optional.of("@@GLOBAL." + variable) : Optional.empty();
        } else if (SWITCHES.contains(variable)) {
            return Optional.of(value.equals("ON") ? "1" : "0");
        }
        return Optional.of("'" + value + "'");
    }

    /**
     * Returns whether the proxy gives {@code variable} this value on an engine.
     *
     * @param proxyNames the system variables that the proxy tracks for itself
     */
    public static boolean isProxyValue(String variable, String value, Set<String> proxyNames) {
        return switch (variable) {
            case VARIABLES -> parseNames(value).containsAll(proxyNames);
            case TRANSACTION_INFO -> value.equals("CHARACTERISTICS");
            case GTIDS -> value.equals("OWN_GTID");
            default -> isOn(value);
        };
    }

    private static boolean isOn(String value) {
        return value.equals("1") || value.equalsIgnoreCase("ON");
    }

    /** Records the client's value of a tracking variable, in the form in which an engine has returned it. */
    public void set(String variable, String engineValue) {
        String value = NOT_IN_VALUE.matcher(engineValue).replaceAll("");
        boolean on = isOn(value);
        values.put(variable, SWITCHES.contains(variable) ? (on ? "ON" : "OFF") : value);
        switch (variable) {
            case VARIABLES -> variables = Collections.unmodifiableSet(parseNames(value));
            case SCHEMA -> schema = on;
            case STATE_CHANGE -> state = on;
            case GTIDS -> gtids = !value.equals("OFF");
            case TRANSACTION_INFO -> {
                transactionState = !value.equals("OFF");
                transactionSql = value.equals("CHARACTERISTICS");
            }
            default -> {}
        }
    }

    /** Parses a value of {@code session_track_system_variables}. MariaDB reports changes in the list's order. */
    private static Set<String> parseNames(String value) {
        Set<String> names = new LinkedHashSet<>();
        for (String name : value.split(",", -1)) {
            if (!name.isBlank()) {
                names.add(name.strip().toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }

    /** Returns the changes that the client tracks. */
    public List<SessionChange> filter(List<SessionChange> changes) {
        List<SessionChange> visible = new ArrayList<>();
        for (SessionChange change : changes) {
            if (isTracked(change)) {
                visible.add(change);
            }
        }
        return visible;
    }

    private boolean isTracked(SessionChange change) {
        return switch (change) {
            case SessionChange.SystemVariable variable ->
                variables.contains(variable.name())
                        || (variables.contains(ALL) && !variable.name().equals(ProgramState.CHANGED))
                        || (seq && variable.name().equals(SEQ));
            case SessionChange.Schema _ -> schema;
            case SessionChange.StateChange _ -> state;
            case SessionChange.Gtids _ -> gtids;
            case SessionChange.TransactionState _ -> transactionState;
            case SessionChange.TransactionCharacteristics _ -> transactionSql;
            default -> true;
        };
    }
}
