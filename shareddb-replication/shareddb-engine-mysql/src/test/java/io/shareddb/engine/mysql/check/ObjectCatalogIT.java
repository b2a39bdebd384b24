package io.shareddb.engine.mysql.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.client.BulkConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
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
            var granted = new ObjectCatalog(reader).read(account).description().lines();

            engine.execute("FLUSH PRIVILEGES");

            assertThat(granted).anyMatch(line -> line.contains("PROCEDURE"));
            assertThat(new ObjectCatalog(reader).read(account).description().lines())
                    .isEqualTo(granted);
        }
    }

    @Test
    void objectsHaveTheSameDefinitionsTogetherAsAlone(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                BulkConnection reader = BulkConnection.open(engine.process().access())) {
            engine.execute(
                    "SET GLOBAL read_only=0",
                    "CREATE DATABASE d",
                    "CREATE TABLE d.t (id INT PRIMARY KEY, text TEXT, FULLTEXT (text))",
                    "CREATE TABLE d.T (id INT, FOREIGN KEY (id) REFERENCES d.t (id) ON DELETE CASCADE)",
                    "CREATE TABLE d.`é'?` (n INT DEFAULT 7) ENGINE=MyISAM",
                    "CREATE TRIGGER d.g BEFORE INSERT ON d.T FOR EACH ROW SET NEW.id = 1",
                    "CREATE USER u, U, 'a@b'@localhost",
                    "GRANT SELECT ON d.* TO U");
            ObjectCatalog catalog = new ObjectCatalog(reader);
            List<DatabaseObject> tables = Stream.of("t", "T", "é'?", "missing")
                    .map(name -> new DatabaseObject("table", "d", name))
                    .toList();
            List<DatabaseObject> accounts = Stream.of("u@%", "U@%", "a@b@localhost", "missing@%")
                    .map(name -> new DatabaseObject("account", "", name))
                    .toList();

            for (List<DatabaseObject> objects : List.of(tables, accounts)) {
                var together = catalog.read(objects);
                assertThat(together.values()).hasSize(4).doesNotHaveDuplicates();
                for (DatabaseObject object : objects) {
                    var definition = Objects.requireNonNull(together.get(object));
                    var lines = definition.description().lines();
                    var alone = catalog.read(object);
                    assertThat(lines)
                            .containsExactlyInAnyOrderElementsOf(
                                    alone.description().lines());
                    assertThat(lines.isEmpty()).isEqualTo(object.name().startsWith("missing"));
                    assertThat(definition.columns()).isEqualTo(alone.columns());
                }
            }
        }
    }

    @Test
    void scanFailsIfAViewHasReplacedItsTable(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                BulkConnection reader = BulkConnection.open(engine.process().access())) {
            engine.execute(
                    "SET GLOBAL read_only=0", "CREATE DATABASE d", "CREATE TABLE d.t (n INT NOT NULL) ENGINE=CSV");
            engine.execute("INSERT INTO d.t VALUES (1)");
            DatabaseObject table = new DatabaseObject("table", "d", "t");
            String scan = ObjectCatalog.scanQuery(table, new ObjectCatalog(reader).read(table))
                    .sql();
            assertThat(reader.rows(scan)).hasSize(1);

            engine.execute("DROP TABLE d.t", "CREATE SQL SECURITY INVOKER VIEW d.t AS SELECT 1 AS n");

            assertThatThrownBy(() -> reader.rows(scan)).hasMessageContaining("1176");
        }
    }
}
