package io.shareddb.engine.mysql.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.client.BulkConnection;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectCatalogIT {
    @Test
    void accountIsTheSameAfterTheEngineHasReloadedItsPrivileges(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                BulkConnection reader =
                        BulkConnection.openWithExecute(engine.process().access())) {
            engine.execute("SET GLOBAL read_only=0", "CREATE DATABASE é", "CREATE USER u");
            reader.execute("SET sql_log_bin=0");
            reader.execute("CREATE PROCEDURE é.pÉ表() DO 1");
            reader.execute("GRANT EXECUTE ON PROCEDURE é.pÉ表 TO u");
            DatabaseObject account = new DatabaseObject("account", "", "u@%");
            var granted = new ObjectCatalog(reader).describe(account).lines();

            engine.execute("FLUSH PRIVILEGES");

            assertThat(granted).anyMatch(line -> line.contains("PROCEDURE"));
            assertThat(new ObjectCatalog(reader).describe(account).lines()).isEqualTo(granted);
        }
    }

    @Test
    void scanFailsIfAViewHasReplacedItsTable(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                BulkConnection reader = BulkConnection.open(engine.process().access())) {
            engine.execute(
                    "SET GLOBAL read_only=0", "CREATE DATABASE d", "CREATE TABLE d.t (n INT NOT NULL) ENGINE=CSV");
            engine.execute("INSERT INTO d.t VALUES (1)");
            String scan = new ObjectCatalog(reader)
                    .scanQuery(new DatabaseObject("table", "d", "t"))
                    .sql();
            assertThat(reader.rows(scan)).hasSize(1);

            engine.execute("DROP TABLE d.t", "CREATE SQL SECURITY INVOKER VIEW d.t AS SELECT 1 AS n");

            assertThatThrownBy(() -> reader.rows(scan)).hasMessageContaining("1176");
        }
    }
}
