package io.shareddb.engine;

import io.shareddb.log.NodeId;
import java.nio.file.Path;

/** The process of a {@link ReplicaSetEngine}, which reaches the other engines through its operator. Thread-safe. */
public interface ReplicaSetProcess extends EngineProcess {
    /**
     * Returns the Unix domain socket at which this engine expects the engine of {@code node}. The engine itself listens
     * on the socket of its own node. The directory exists.
     */
    Path socketOf(NodeId node);

    /** Returns whether the engine would start without data. Reads the disk. */
    boolean isEmpty();

    @Override
    default boolean replicatesItself() {
        return true;
    }

    @Override
    ReplicaSetEngine administer();
}
