package io.shareddb.engine.postgresql.server;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.HostSpec;

/** Opens all JDBC sessions of a node. Their settings override the defaults that a database's owner has chosen. */
public final class PostgresSessions {
    private static final String STRING_SYNTAX = " -c standard_conforming_strings=on";
    private static final String FIXED = STRING_SYNTAX + " -c search_path=pg_catalog -c local_preload_libraries="
            + " -c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0 -c array_nulls=on"
            + " -c idle_in_transaction_session_timeout=0 -c quote_all_identifiers=off -c exit_on_error=off"
            + " -c jit=off -c default_transaction_isolation=read\\ committed";
    private static final String OWN_ROLE = " -c role=none";

    /** The party that has written the statements of a session. */
    public enum Author {
        NODE,
        /** A user, who expects the defaults of the role and the database, as in {@code psql}. */
        USER
    }

    private PostgresSessions() {}

    /** Returns a source of unpooled connections of {@link PostgresServer#OPERATOR_ROLE}, without a read timeout. */
    public static PGSimpleDataSource operatorDataSource(Path socket, String database) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setSocketFactory(UnixSocketFactory.class.getName());
        source.setSocketFactoryArg(socket.toString());
        source.setSslMode("disable");
        source.setGssEncMode("disable");
        source.setUser(PostgresServer.OPERATOR_ROLE);
        source.setDatabaseName(database);
        source.setApplicationName("shareddb");
        source.setOptions("-c synchronous_commit=on -c default_transaction_read_only=off" + FIXED + OWN_ROLE + " -c "
                + String.join(" -c ", InternalLogging.OFF));
        return source;
    }

    /** Connects to a proxy or a scratch engine, and adds the fixed settings to {@code properties}. Blocks. */
    public static Connection connect(InetSocketAddress server, Properties properties, Author author)
            throws SQLException {
        // The cluster's role has its own default for this setting, which precedes that of a database.
        String role = PostgresServer.CLUSTER_ROLE.equals(PGProperty.USER.getOrDefault(properties)) ? "" : OWN_ROLE;
        String fixed = author == Author.NODE ? FIXED + role : STRING_SYNTAX;
        PGProperty.OPTIONS.set(properties, PGProperty.OPTIONS.getOrDefault(properties) + fixed);
        HostSpec[] hosts = {new HostSpec(server.getAddress().getHostAddress(), server.getPort())};
        // Unlike Driver.connect, this constructor passes on properties that are not strings.
        return new PgConnection(hosts, properties, "jdbc:postgresql:");
    }
}
