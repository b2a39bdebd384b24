package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.Credentials;
import javax.sql.DataSource;

/**
 * Creates connection pools for engines. Thread-safe.
 */
@FunctionalInterface
public interface DataSourceFactory {
    /**
     * Creates a pool without connecting, so this method may be called before the engine runs.
     *
     * @param host an address or a name
     * @param port the TCP port
     * @param account the account to log in with
     */
    Connections open(String host, int port, Credentials account);

    /**
     * Creates a pool that opens all of its connections in advance and keeps them, so that it continues to work when
     * clients have used up the engine's limit.
     */
    default Connections reserve(String host, int port, Credentials account) {
        return open(host, port, account);
    }

    /**
     * The connections to one engine with one account. The owner must close this object, which closes the idle
     * connections.
     */
    interface Connections extends AutoCloseable {
        /**
         * Returns the data source, which is usable until {@link #close}. Its connections use UTF-8, have no default
         * database, and are configured with {@link InternalSessions#SETUP}.
         */
        DataSource dataSource();

        @Override
        void close();
    }
}
