package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.EngineFamily;

/**
 * A flavor of database engine: MariaDB or MySQL. Stateless and thread-safe.
 *
 * <p>All differences between the two are hidden behind this interface and the dialects that it returns. No code outside
 * a flavor's package depends on the flavor.
 */
public interface MySqlFlavor extends EngineFamily {

    /** Returns the dialect with which the leader's operator reads the engine's transactions. */
    CaptureDialect capture();

    /** Returns the dialect with which a follower's operator feeds transactions to the engine. */
    RelayDialect relay();

    /**
     * Returns the dialect for setting up, tracking and killing client sessions, and for making them wait for
     * transactions.
     */
    SessionDialect sessions();

    /** Returns the dialect for reading the activity of connections. */
    ActivityDialect activity();

    /** Returns the dialect that lets clients use the engine's own accounts. */
    AccountDialect accounts();

    /** Returns the policy that refuses statements which would bypass the log. */
    StatementPolicy statements();

    /** Returns the dialect that makes DDL produce the same result on every engine. */
    DdlDialect ddl();

    /** Returns the copier for the files of a running engine. */
    DataDirectoryCopier dataDirectoryCopier();

    /** Returns the administration interface of a running engine. */
    MySqlAdministration administer(EngineAccess access);
}
