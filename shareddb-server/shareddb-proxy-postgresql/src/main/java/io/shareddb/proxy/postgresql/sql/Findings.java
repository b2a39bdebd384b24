package io.shareddb.proxy.postgresql.sql;

import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.core.ReadHint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the parts of a {@link SqlStatement} during its classification. Not thread-safe. */
final class Findings {
    private static final int MAX_LISTED_NAMES = 64;

    private final Names names = new Names();
    private final List<String> customSettings = new ArrayList<>();
    private final List<String> preparedNames = new ArrayList<>();
    private Effects effects = Effects.NONE;
    private boolean lengthy;
    private @Nullable ErrorResponse refusal;
    private @Nullable AlterSystem alterSystem;

    void add(Effect... more) {
        add(Effects.of(more));
    }

    void add(Effects more) {
        effects = effects.with(more);
    }

    /** Runs {@code scan}, and keeps only those of its effects that are in {@code kept}. */
    void keeping(Effects kept, Runnable scan) {
        Effects before = effects;
        scan.run();
        effects = before.with(effects.within(kept));
    }

    void markLengthy() {
        lengthy = true;
    }

    void addName(Token name) {
        names.add(name.nameHash());
    }

    void addCall(Token function) {
        names.add(Names.ofCall(function.nameHash()));
    }

    void addSource(Token relation) {
        names.add(Names.ofSource(relation.nameHash()));
    }

    void addAnyRelation() {
        names.add(Names.ANY_RELATION);
    }

    boolean has(Effect effect) {
        return effects.has(effect);
    }

    void addCustomSetting(String name) {
        addTo(customSettings, name);
    }

    void addPreparedName(String name) {
        addTo(preparedNames, name);
    }

    private void addTo(List<String> list, String name) {
        if (list.size() < MAX_LISTED_NAMES) {
            list.add(name);
        } else {
            add(Effect.HIDES_STATE);
        }
    }

    /** Records the first refusal. A null {@code error} refuses nothing. */
    void refuse(@Nullable ErrorResponse error) {
        if (refusal == null) {
            refusal = error;
        }
    }

    boolean isRefused() {
        return refusal != null;
    }

    void alterSystem(AlterSystem statement) {
        alterSystem = statement;
    }

    SqlStatement toStatement(String text, ReadHint hint) {
        return new SqlStatement(
                text, effects, names, customSettings, preparedNames, hint, lengthy, refusal, alterSystem);
    }
}
