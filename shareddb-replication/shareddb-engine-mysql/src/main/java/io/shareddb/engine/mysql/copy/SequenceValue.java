package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.AdminSession;
import java.math.BigInteger;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current value of a sequence.
 *
 * @param sql a statement that advances the sequence to this value, unless it is already beyond it
 * @param progress a number that grows as the sequence is used
 */
public record SequenceValue(String sql, BigInteger progress) {

    /** Reads the value from the engine. */
    public static SequenceValue read(AdminSession session, String quotedName) {
        Map<String, @Nullable String> state =
                session.row("SELECT * FROM " + quotedName).orElseThrow();
        BigInteger next = new BigInteger(AdminSession.text(state, "next_not_cached_value"));
        return new SequenceValue(
                "DO SETVAL(" + quotedName + ", " + next + ", 0, " + AdminSession.text(state, "cycle_count") + ")",
                AdminSession.text(state, "increment").startsWith("-") ? next.negate() : next);
    }
}
