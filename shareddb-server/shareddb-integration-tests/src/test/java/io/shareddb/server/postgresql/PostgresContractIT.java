package io.shareddb.server.postgresql;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.FamilyContract;
import org.junit.jupiter.api.function.Executable;

@OnPostgresCluster
class PostgresContractIT extends FamilyContract {
    PostgresContractIT(TestCluster cluster) {
        super(cluster);
    }

    /** Returns the whole login, because the driver cannot pause in it. */
    @Override
    protected Executable startLogin(TestNode target) {
        return () -> closeLater(target.connect(""));
    }
}
