package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineFamily;

/**
 * One kind of database engine. Stateless and thread-safe. All that differs between MariaDB and MySQL is behind this
 * interface and the ones it hands out; nothing outside the family's package knows which engine it talks to.
 */
public interface MySqlFlavor extends EngineFamily {

    /** How the leader's operator reads this engine's transactions. */
    CaptureDialect capture();

    /** How a follower's operator feeds this engine. */
    RelayDialect relay();

    /** How client sessions on this engine are set up, tracked, waited for and killed. */
    SessionDialect sessions();

    /** How to see what connections do. */
    ActivityDialect activity();

    /** How clients work as the engine's own accounts. */
    AccountDialect accounts();

    /** Statements that would escape the log, and why they are refused. */
    StatementPolicy statements();

    /** How definitions get the same result on every engine. */
    DefinitionDialect definitions();

    /** How a copy of a running engine's files is made. */
    FileStage fileStage();

    /** Administers a running engine. */
    Engine administer(EngineAccess access);
}
