package io.shareddb.proxy.postgresql.sql;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.core.ReadHint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The classification of the text in one {@code Query} or {@code Parse}, which may hold several statements.
 *
 * @param text the start of the text, for monitoring
 * @param effects the effects that the text itself shows; {@link CatalogEffects} adds those of the objects it uses
 * @param customSettings the names, such as {@code app.tenant}, of the custom settings that the text assigns
 * @param preparedNames the operands of {@code PREPARE}, {@code EXECUTE} and {@code DEALLOCATE}
 * @param refusal the reason why the text must not run; null if it may run
 */
public record SqlStatement(
        String text,
        Effects effects,
        Names names,
        List<String> customSettings,
        List<String> preparedNames,
        ReadHint hint,
        @Nullable ErrorResponse refusal) {
    /** A prepared statement or portal whose text the proxy does not have. */
    public static final SqlStatement UNKNOWN = of(Effects.of(Effect.CALLS, Effect.COMMITS, Effect.RUNS_DEFERRED));

    private static final int OVERHEAD_BYTES = 400;
    private static final int NAME_BYTES = 200;

    /** Returns a statement without text. */
    public static SqlStatement of(Effects effects) {
        return new SqlStatement("", effects, new Names(), List.of(), List.of(), ReadHint.NONE, null);
    }

    /** Returns a copy for a text that the engine may split into other tokens than the classifier did. */
    public SqlStatement asOpaque() {
        Effects all = effects.with(Effects.OPAQUE).with(Effects.of(Effect.COMMITS));
        return new SqlStatement(text, all, names, customSettings, preparedNames, hint, refusal);
    }

    public boolean has(Effect effect) {
        return effects.has(effect);
    }

    /** Returns an estimate of this object's size on the heap. */
    public int heapBytes() {
        return OVERHEAD_BYTES
                + 2 * (text.length() + Integer.BYTES * names.count())
                + NAME_BYTES * (customSettings.size() + preparedNames.size());
    }
}
