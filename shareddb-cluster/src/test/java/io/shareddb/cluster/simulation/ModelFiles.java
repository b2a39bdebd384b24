package io.shareddb.cluster.simulation;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.snapshot.FileSnapshots;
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
final class ModelFiles implements FileSnapshots {
    private final EngineFamily family;
    private final Consumer<ModelSnapshot> replace;
    private @Nullable ModelSnapshot received;

    /**
     * Creates an empty staging area.
     *
     * @param replace replaces the engine's data with a snapshot; this takes time, during which the operator may
     *     terminate
     */
    ModelFiles(EngineFamily family, Consumer<ModelSnapshot> replace) {
        this.family = family;
        this.replace = replace;
    }

    @Override
    public SnapshotSource source() {
        throw new UnsupportedOperationException("snapshots are taken with ModelEngine.takeSnapshot()");
    }

    @Override
    public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
        received = null;
        ModelSnapshot snapshot = ModelSnapshot.parse(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
        received = snapshot;
        return family.parsePosition(snapshot.position());
    }

    @Override
    public void install() {
        ModelSnapshot snapshot = received;
        if (snapshot == null) {
            throw new IllegalStateException("no copy was received");
        }
        received = null;
        replace.accept(snapshot);
    }
}
