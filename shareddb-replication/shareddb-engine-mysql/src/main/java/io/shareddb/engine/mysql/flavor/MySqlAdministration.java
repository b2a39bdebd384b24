package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.RelayEngine;
import io.shareddb.log.position.EnginePosition;

/** Administers one running MariaDB or MySQL server. Adds the steps that only a replay of binlog events needs. */
public interface MySqlAdministration extends RelayEngine {
    /**
     * Gives a follower's appliers the global variables under which the leader executed the next DDL statement. The
     * appliers must have applied all earlier transactions. Appliers keep the values that they started with, so they are
     * restarted after a change. May be called from any thread.
     *
     * @param lastChange the result of the previous call since the engine started to follow, or 0 for the first call
     * @return the number of the newest change that the appliers now have
     */
    long prepareForDdl(long lastChange);

    /**
     * Advances an engine to the position of a copy that does not record it. Call this method before {@link #follow}.
     */
    void assumePosition(EnginePosition position);
}
