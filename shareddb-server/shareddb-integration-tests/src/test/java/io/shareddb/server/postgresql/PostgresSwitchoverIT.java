package io.shareddb.server.postgresql;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.JdbcSwitchoverClient;
import io.shareddb.server.endtoend.SwitchoverContract;
import java.sql.SQLException;

@OnPostgresCluster
class PostgresSwitchoverIT extends SwitchoverContract {
    private final TestDatabase database;

    PostgresSwitchoverIT(TestCluster cluster, TestDatabase database) {
        super(cluster);
        this.database = database;
    }

    @Override
    protected Client connect(TestNode node) throws SQLException {
        return new JdbcSwitchoverClient(node.connect(database.name()));
    }
}
