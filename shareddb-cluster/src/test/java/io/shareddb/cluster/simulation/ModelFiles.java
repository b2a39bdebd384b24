package io.shareddb.cluster.simulation;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.snapshot.FileCopies;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the files of another engine and stages them. The engine's current data is kept until the files are
 * installed.
 */
final class ModelFiles implements FileCopies {
    private final EngineFamily family;
    private final Consumer<ModelCopy> replace;
    private @Nullable ModelCopy received;

    /**
     * Creates an empty staging area.
     *
     * @param replace replaces the engine's data with a snapshot; this takes time, during which the operator may
     *     terminate
     */
    ModelFiles(EngineFamily family, Consumer<ModelCopy> replace) {
        this.family = family;
        this.replace = replace;
    }

    @Override
    public SnapshotSource source() {
        throw new UnsupportedOperationException("copies are taken with copy()");
    }

    @Override
    public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
        received = null;
        ModelCopy copy = ModelCopy.parse(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
        received = copy;
        return family.position(copy.position());
    }

    @Override
    public void install() {
        ModelCopy copy = received;
        if (copy == null) {
            throw new IllegalStateException("no copy was received");
        }
        received = null;
        replace.accept(copy);
    }
}
