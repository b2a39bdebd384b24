package io.shareddb.proxy.postgresql.sql;

import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.core.ReadHint;
import io.shareddb.proxy.core.SwitchoverHold;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The classification of the text in one {@code Query} or {@code Parse}, which may hold several statements.
 *
 * @param text the start of the text, for monitoring
 * @param effects the effects that the text itself shows; {@link CatalogEffects} adds those of the objects it uses
 * @param customSettings the names, such as {@code app.tenant}, of the custom settings that the text assigns
 * @param preparedNames the operands of {@code PREPARE}, {@code EXECUTE} and {@code DEALLOCATE}
 * @param lengthy whether the text contains DDL, maintenance, {@code COPY}, {@code DO} or an unknown statement
 * @param refusal the reason why the text must not run; null if it may run
 * @param alterSystem the text's only statement if that is {@code ALTER SYSTEM}; otherwise null
 */
public record SqlStatement(
        String text,
        Effects effects,
        Names names,
        List<String> customSettings,
        List<String> preparedNames,
        ReadHint hint,
        boolean lengthy,
        @Nullable ErrorResponse refusal,
        @Nullable AlterSystem alterSystem) {
    /** A prepared statement or portal whose text the proxy does not have. */
    public static final SqlStatement UNKNOWN = of(Effects.of(Effect.CALLS, Effect.COMMITS, Effect.RUNS_DEFERRED));

    /** The effects with which a change of the session's state can be more than a setting or a channel. */
    private static final Effects PINNING =
            Effects.of(Effect.LOCKS, Effect.DEFERS, Effect.CALLS, Effect.WRITES, Effect.HIDES_STATE);

    private static final int OVERHEAD_BYTES = 400;
    private static final int NAME_BYTES = 200;

    /** Returns a statement without text. */
    public static SqlStatement of(Effects effects) {
        return new SqlStatement("", effects, new Names(), List.of(), List.of(), ReadHint.NONE, false, null, null);
    }

    /** Returns a copy for a text that the engine may split into other tokens than the classifier did. */
    public SqlStatement asOpaque() {
        Effects all = effects.with(Effects.OPAQUE).with(Effects.of(Effect.COMMITS));
        return new SqlStatement(text, all, names, customSettings, preparedNames, hint, lengthy, refusal, alterSystem);
    }

    public boolean has(Effect effect) {
        return effects.has(effect);
    }

    /** Classifies the statement for a switchover, in a session without a transaction or a recent lock. */
    public SwitchoverHold.Kind holdKind() {
        if (lengthy) {
            return SwitchoverHold.Kind.LENGTHY;
        }
        boolean mayPin = has(Effect.CHANGES_STATE) && effects.hasAny(PINNING);
        return mayPin || has(Effect.LEAVES_BLOCK_OPEN) ? SwitchoverHold.Kind.OPENING : SwitchoverHold.Kind.BRIEF;
    }

    /** Returns an estimate of this object's size on the heap. */
    public int heapBytes() {
        return OVERHEAD_BYTES
                + 2 * (text.length() + Integer.BYTES * names.count())
                + NAME_BYTES * (customSettings.size() + preparedNames.size())
                + (alterSystem == null ? 0 : 2 * alterSystem.value().orElse("").length());
    }
}
