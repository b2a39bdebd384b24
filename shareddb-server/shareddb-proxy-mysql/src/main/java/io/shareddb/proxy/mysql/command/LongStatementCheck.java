package io.shareddb.proxy.mysql.command;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.mysql.sql.MemoryTables;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.HeldPackets;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.sql.TrackerChange;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Applies the checks for ordinary statements to a {@link LongStatement}. The text is read with a cursor, so memory use
 * has a fixed bound. Immutable and thread-safe.
 *
 * @param policy the engine's statement policy; empty if this node does not know its engine yet and leaves the check to
 *     the leader
 * @param database the default database, or an empty string
 * @param backslashEscapes false under {@code NO_BACKSLASH_ESCAPES}
 * @param multiStatements whether the client may send several statements in one query
 * @param listenerCheck returns the refusal of an embedder's listener
 */
public record LongStatementCheck(
        Optional<StatementPolicy> policy,
        CharacterSet charset,
        String database,
        boolean backslashEscapes,
        boolean multiStatements,
        Function<CharSequence, Optional<ErrPacket>> listenerCheck) {

    private static final StatementPolicy.Refusal MEMORY_REFUSAL = new StatementPolicy.Refusal(
            "ENGINE=HEAP in a text of more than 1 MB",
            "a node would lose the rows at a restart; use ENGINE=MEMORY, or send that statement separately");

    /**
     * The result of the check.
     *
     * @param statement the classification; the session is assumed to have state on its backend afterwards
     */
    record Result(
            Optional<ErrPacket> refusal, Statement statement, Set<StateKind> mentioned, Set<Footprint> footprints) {}

    /** Checks the statement, and changes its MEMORY tables to InnoDB. */
    Result check(HeldPackets.Text text) {
        CharSequence sql = ClientCharset.of(charset.name()).hideTrailingBytesInView(text);
        Optional<ErrPacket> refusal =
                listenerCheck.apply(text).or(() -> refusal(sql, text).map(ProxyErrors::refused));
        Set<Footprint> footprints = Set.of();
        try {
            footprints = Footprints.parse(sql, backslashEscapes, database, charset);
        } catch (TextTooLargeException e) {
            refusal = refusal.or(() -> Optional.of(ProxyErrors.refused(ProxyErrors.tooLarge(e))));
        }
        Set<StateKind> mentioned = earlierCountsReadBy(footprints);
        mentioned.addAll(StateUsage.mentionedIn(sql));
        Statement statement = StatementClassifier.classifyLong(sql, backslashEscapes, multiStatements);
        return new Result(refusal, statement, mentioned, footprints);
    }

    /** Returns the row counts that the statements, in their order, read before one of them has replaced the count. */
    private static Set<StateKind> earlierCountsReadBy(Set<Footprint> statements) {
        Set<StateKind> earlier = EnumSet.of(StateKind.ROW_COUNT, StateKind.FOUND_ROWS);
        Set<StateKind> read = EnumSet.noneOf(StateKind.class);
        for (Footprint statement : statements) {
            for (Footprint.Call call : statement.calls()) {
                String name = call.routine().name();
                earlier.stream()
                        .filter(kind -> kind.name().equalsIgnoreCase(name))
                        .forEach(read::add);
            }
            earlier.remove(StateKind.ROW_COUNT);
            boolean isQuery =
                    statement.changes().isEmpty() && !statement.sources().isEmpty();
            if (isQuery || statement.calls().stream().anyMatch(call -> !call.function())) {
                earlier.remove(StateKind.FOUND_ROWS);
            }
        }
        return read;
    }

    private Optional<StatementPolicy.Refusal> refusal(CharSequence sql, HeldPackets.Text text) {
        if (policy.isEmpty()) {
            return Optional.empty();
        }
        if (TrackerChange.isNamedIn(sql, backslashEscapes)) {
            return Optional.of(TrackerChange.REFUSAL);
        }
        try {
            return MemoryTables.rewriteInPlace(sql, backslashEscapes, (value, index) -> text.setCharAt(index, value))
                    ? policy.get().findRefusal(sql, backslashEscapes)
                    : Optional.of(MEMORY_REFUSAL);
        } catch (TextTooLargeException e) {
            return Optional.of(ProxyErrors.tooLarge(e));
        }
    }
}
