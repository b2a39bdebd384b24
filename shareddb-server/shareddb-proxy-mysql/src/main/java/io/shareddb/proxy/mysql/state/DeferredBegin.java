package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.proxy.mysql.backend.Backend;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@code BEGIN} that a follower answers itself, and sends with the next command. A plain {@code BEGIN}
 * takes no lock and no snapshot, so the delay changes no result. The follower only repeats an answer that the leader's
 * engine gave this session for the same text and settings. Event loop only.
 */
public final class DeferredBegin {
    /** The statement that opens the transaction later. Unlike {@code BEGIN}, it is valid in every SQL mode. */
    public static final String SQL = "START TRANSACTION";

    private static final Pattern PLAIN = Pattern.compile("(?i)(BEGIN|START TRANSACTION);?");

    private record Answer(String sql, long settingsVersion, ServerStatus status) {}

    private final SessionSettings settings;
    private @Nullable Answer last;
    private @Nullable Backend deferredOn;

    DeferredBegin(SessionSettings settings) {
        this.settings = settings;
    }

    /** Returns whether {@code sql} only opens a transaction, and its answer depends only on the session's settings. */
    public static boolean isPlain(String sql, SessionState state) {
        return PLAIN.matcher(sql).matches()
                && state.isClean()
                && state.warnings() == null
                && state.variables().waitTimeout().isEmpty()
                && !state.mayExpireTransactions()
                && !state.tracked().reportsState();
    }

    /** Records the answer to a {@linkplain #isPlain plain} statement. */
    public void onAnswered(String sql, OkPacket ok) {
        last = ok.warnings() == 0 && !ok.status().has(StatusFlag.IN_READ_ONLY_TRANSACTION)
                ? new Answer(sql, settings.version(), ok.status().without(StatusFlag.SESSION_STATE_CHANGED))
                : null;
    }

    /** Returns the answer to a {@linkplain #isPlain plain} statement, or null if the engine must give it. */
    public @Nullable OkPacket knownAnswer(String sql) {
        return last != null && last.sql().equals(sql) && last.settingsVersion() == settings.version()
                ? OkPacket.of(last.status())
                : null;
    }

    /** Records that the client is in a transaction which {@code writer} has not opened. */
    public void defer(Backend writer) {
        deferredOn = writer;
    }

    /** Returns whether no engine has the client's transaction yet, so that it cannot be lost. */
    public boolean isPending() {
        return deferredOn != null;
    }

    public boolean isPendingOn(Backend writer) {
        return deferredOn == writer;
    }

    public void clear() {
        deferredOn = null;
    }
}
