package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.postgresql.server.CatalogAdditions;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.log.io.FailureText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the databases of a primary the catalog objects that a new cluster has from its start. The internal database
 * comes last, so its objects show that the upgrade is complete, also after a restore. Immutable; methods block.
 */
record CatalogUpgrade(RunningServer server) {
    private static final Logger log = LoggerFactory.getLogger(CatalogUpgrade.class);

    private static final String DATABASES = """
            SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname <> current_database()
            ORDER BY datistemplate DESC""";

    /** Upgrades all databases unless that is done. A failure is logged, and the caller tries again later. */
    void run() {
        try (Connection connection = server.connection()) {
            if (CatalogAdditions.areInstalled(connection)) {
                return;
            }
            Sql.execute(connection, "ALTER DATABASE template0 ALLOW_CONNECTIONS true");
            try {
                upgrade("template0");
            } finally {
                Sql.execute(connection, "ALTER DATABASE template0 ALLOW_CONNECTIONS false");
            }
            // A client may copy a database before its upgrade, so the list is read until it has no new name.
            Set<String> upgraded = new HashSet<>();
            for (List<String> names = Sql.column(connection, DATABASES);
                    !upgraded.containsAll(names);
                    names = Sql.column(connection, DATABASES)) {
                for (String name : names) {
                    if (upgraded.add(name)) {
                        upgrade(name);
                    }
                }
            }
            upgrade(PostgresServer.METADATA_DATABASE);
            log.info("upgraded the catalogs: databases={}", upgraded.size());
        } catch (SQLException e) {
            log.warn("cannot upgrade the catalogs yet: {}", FailureText.of(e));
        }
    }

    private void upgrade(String database) throws SQLException {
        try (Connection connection = server.connectForDdl(database)) {
            CatalogAdditions.install(connection);
        }
    }
}
