package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProcess;

/** The process of a MariaDB or MySQL server, with its connections and its dialects. Thread-safe. */
public interface MySqlProcess extends EngineProcess {
    /**
     * Returns the MySQL view of a process that was passed through a neutral interface.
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

    @Override
    MySqlFlavor family();

    @Override
    default Engine administer() {
        return family().administer(access());
    }
}
