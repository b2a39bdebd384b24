package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.server.endtoend.JdbcSwitchoverClient;
import io.shareddb.server.endtoend.SwitchoverContract;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

@OnPostgresCluster
class PostgresSwitchoverIT extends SwitchoverContract {
    private final TestCluster cluster;
    private final TestDatabase database;

    PostgresSwitchoverIT(TestCluster cluster, TestDatabase database) {
        super(cluster);
        this.cluster = cluster;
        this.database = database;
    }

    @Override
    protected Client connect(TestNode node) throws SQLException {
        return new JdbcSwitchoverClient(node.connect(database.name()));
    }

    @Test
    void unloggedTablesAndSequencesKeepTheirContent() throws Exception {
        try (Connection client = cluster.follower().connect(database.name());
                Statement statement = client.createStatement()) {
            statement.execute("CREATE UNLOGGED TABLE plain (n int); ALTER TABLE plain SET UNLOGGED");
            assertThat(Engines.column(statement, "SELECT relname FROM pg_class WHERE relpersistence = 'u'"))
                    .isEmpty();
            statement.execute("""
                    CREATE PROCEDURE migrate() LANGUAGE plpgsql AS $$ BEGIN
                        CREATE UNLOGGED TABLE child (n int);
                        CREATE UNLOGGED TABLE parent (n serial PRIMARY KEY);
                        ALTER TABLE child ADD FOREIGN KEY (n) REFERENCES parent;
                        CREATE UNLOGGED SEQUENCE tickets;
                        INSERT INTO parent DEFAULT VALUES;
                        INSERT INTO child VALUES (nextval('tickets'));
                        INSERT INTO plain VALUES (1);
                    END $$""");
            statement.execute("CALL migrate()");
        }

        cluster.switchover();
        cluster.awaitHealthy();

        try (Connection client = cluster.follower().connect(database.name());
                Statement statement = client.createStatement()) {
            assertThat(Engines.column(
                            statement,
                            "SELECT nextval('tickets') > n FROM plain JOIN parent USING (n) JOIN child USING (n)"))
                    .containsExactly("t");
        }
    }
}
