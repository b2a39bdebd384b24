package io.shareddb.engine.snapshot;

import io.shareddb.log.position.EnginePosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The data of an engine that replicates changes of files instead of rows. The cluster treats such an engine differently
 * in these points:
 *
 * <ul>
 *   <li>All nodes start from the same files. An <em>image</em> is a transaction that replaces all files. The first
 *       leader and each restore append one. An empty engine cannot follow before it has installed an image.
 *   <li>A promoted engine must restart before it can follow, and it keeps its unacknowledged commits. A rewind or a
 *       reseed removes them.
 *   <li>Snapshots always consist of files, and the leader can supply them too.
 * </ul>
 *
 * <p>{@link #stageImage} and {@link #stageRewound} prepare files for {@link #install}, as {@link #receive} does. All
 * methods may block.
 */
public interface PhysicalReplica extends FileSnapshots {
    /** Connects to the {@link #tunnelTarget} of another node. */
    @FunctionalInterface
    interface Tunnel {
        /** Creates the Unix domain socket {@code socket}, and forwards its connections until the result is closed. */
        Closeable listen(Path socket) throws IOException;
    }

    /** Returns whether the committed transaction {@code seq} is an image. */
    boolean isImage(long seq);

    /** Extracts the image {@code seq} from the log. The engine's data remains unchanged. */
    void stageImage(long seq);

    /** Returns whether a rewind can return a diverged engine at {@code position} to the history. */
    boolean canRewind(EnginePosition position);

    /**
     * Stops the engine, and replaces the changes that the history lacks with data from the leader's engine. After a
     * failure, the engine must be reseeded.
     */
    void stageRewound(Tunnel leader) throws IOException;

    /** Returns the Unix domain socket through which other nodes read this engine's files for their rewinds. */
    Path tunnelTarget();
}
