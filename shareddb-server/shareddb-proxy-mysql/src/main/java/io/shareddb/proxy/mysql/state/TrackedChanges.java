package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.proxy.mysql.programs.ProgramState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The session changes that a client wants to have reported in OK packets. These are the {@code session_track_*}
 * variables as the client sees them; the engine's own values always include what the proxy needs. A new instance has
 * the engines' defaults. Event loop only.
 */
public final class TrackedChanges {
    /** The session variable that reports the sequence number of the transaction history at the end of a statement. */
    public static final String SEQ = "shareddb_seq";

    private static final String VARIABLES = "session_track_system_variables";
    private static final String ALL = "*";
    private static final Set<String> DEFAULT_VARIABLES = Set.of(
            "autocommit", "character_set_client", "character_set_connection", "character_set_results", "time_zone");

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

    /**
     * Records that the client has set a tracking variable.
     *
     * @param value the value that the engine now has
     * @param proxyNames the names that the proxy added for itself, which remain in the value if the client appended to
     *     it
     */
    public void set(String variable, String value, Set<String> proxyNames) {
        boolean on = value.equals("1") || value.equalsIgnoreCase("ON");
        switch (variable) {
            case VARIABLES -> {
                Set<String> names = parseNames(value);
                if (names.containsAll(proxyNames)) {
                    names.removeIf(name -> proxyNames.contains(name) && !variables.contains(name));
                }
                variables = Set.copyOf(names);
            }
            case "session_track_schema" -> schema = on;
            case "session_track_state_change" -> state = on;
            case "session_track_gtids" -> gtids = !value.equals("OFF");
            case "session_track_transaction_info" -> {
                transactionState = !value.equals("OFF");
                transactionSql = value.equals("CHARACTERISTICS");
            }
            default -> {}
        }
    }

    /** Parses a value of {@code session_track_system_variables} into a mutable set of names. */
    static Set<String> parseNames(String value) {
        Set<String> names = new TreeSet<>();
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
        if (change instanceof SessionChange.SystemVariable variable) {
            return variables.contains(variable.name())
                    || (variables.contains(ALL) && !variable.name().equals(ProgramState.CHANGED))
                    || (seq && variable.name().equals(SEQ));
        } else if (change instanceof SessionChange.Schema) {
            return schema;
        } else if (change instanceof SessionChange.StateChange) {
            return state;
        } else if (change instanceof SessionChange.Gtids) {
            return gtids;
        } else if (change instanceof SessionChange.TransactionState) {
            return transactionState;
        } else if (change instanceof SessionChange.TransactionCharacteristics) {
            return transactionSql;
        }
        return true;
    }
}
