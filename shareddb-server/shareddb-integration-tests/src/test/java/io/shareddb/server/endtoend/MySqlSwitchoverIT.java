package io.shareddb.server.endtoend;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import java.sql.SQLException;

@OnFeatureCluster
class MySqlSwitchoverIT extends SwitchoverContract {
    private final TestDatabase database;

    MySqlSwitchoverIT(TestCluster cluster, TestDatabase database) {
        super(cluster);
        this.database = database;
    }

    @Override
    protected Client connect(TestNode node) throws SQLException {
        return new JdbcSwitchoverClient(node.connect(database.name()));
    }
}
