package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Makes a consistent copy of a running engine's files on the engine's own disk. Stateless. Only one copy per engine may
 * run at a time.
 */
public interface DataDirectoryCopier {
    /**
     * Checks whether a copy is possible now. The check is cheap.
     *
     * @throws EngineException with the reason if it is not
     */
    void check(EngineAccess access);

    /**
     * Copies the files and blocks until the copy is complete. DDL may have to wait meanwhile.
     *
     * @param data the engine's data directory
     * @param target a directory that does not exist yet, in an existing parent; afterwards, an engine with the same
     *     version and options can start on it as if it had been killed at the moment of the copy
     * @param progress called several times per second; an exception from it aborts the copy
     * @return a position that the copy has reached or passed
     * @throws EngineException if the copy failed; files may be left in {@code target}
     */
    EnginePosition copy(EngineAccess access, Path data, Path target, Consumer<SnapshotProgress> progress)
            throws IOException;

    /** Returns whether an engine must recover a copy, and assume its position, before the copy is used. */
    boolean needsRecovery();
}
