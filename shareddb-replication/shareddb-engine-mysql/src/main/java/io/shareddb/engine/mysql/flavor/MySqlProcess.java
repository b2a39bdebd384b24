package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import io.shareddb.log.position.EnginePosition;
import java.util.function.Supplier;

/** The process of a MariaDB or MySQL server, with its connections and its dialects. Thread-safe. */
public interface MySqlProcess extends EngineProcess {
    /**
     * Downcasts a process that was passed through a family-independent interface.
     *
     * @throws IllegalArgumentException if the process belongs to another family
     */
    static MySqlProcess of(EngineProcess process) {
        if (process instanceof MySqlProcess mysql) {
            return mysql;
        }
        throw new IllegalArgumentException("engine: " + process.family().product() + " (expected: MariaDB or MySQL)");
    }

    /**
     * Returns the server's address and the operator's account. Available as soon as the process exists, which is before
     * the server answers. Does not block.
     *
     * @throws EngineException if the process was not started, or was stopped
     */
    EngineAccess access();

    /**
     * Sets the source of the committed position. Call this method before the first {@link #start}. A start may truncate
     * transactions beyond that position, because they are replayed from the history if they turn out to be committed.
     *
     * @param committedPosition supplies the position that this node knows to be committed, which may lag behind the
     *     cluster; it is called from any thread and must not block for long
     */
    void setCommittedPositionSource(Supplier<EnginePosition> committedPosition);

    /**
     * Records that the applier is about to receive DDL. After a power loss before {@link #syncDdl}, the data is
     * distrusted.
     */
    default void beforeDdl() {}

    /** Returns whether the applier has received DDL that {@link #syncDdl} has not yet made durable. */
    default boolean hasUnsyncedDdl() {
        return false;
    }

    /** Makes the DDL that the applier has finished durable. Blocks for as long as the disk takes. */
    default void syncDdl() {}

    /** Returns the server's flavor, which supplies its dialects. */
    MySqlFlavor flavor();

    @Override
    default EngineFamily family() {
        return flavor();
    }

    @Override
    MySqlAdministration administer();

    /** Names the account whose statement has just set global variables, for the audit log. Does not block. */
    void attributeVariableChanges(String account);
}
