package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.testing.Tags;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the restore of single tables, whose scratch engine lacks all other tables. */
@OnFeatureCluster
@Tag(Tags.NIGHTLY)
class TableRestoreIT {
    @Test
    void tableReturnsWithItsTriggerAndKeyWhileOtherObjectsStay(TestCluster cluster, TestDatabase database)
            throws Exception {
        try (DatabaseClient db = new DatabaseClient(cluster, database)) {
            db.execute(
                    "CREATE TABLE `pa``rent é` (id INT PRIMARY KEY)",
                    "CREATE TABLE t (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES `pa``rent é` (id))",
                    "CREATE TABLE log (note CHAR(9))",
                    "CREATE TRIGGER own AFTER INSERT ON t FOR EACH ROW INSERT INTO log VALUES ('t')",
                    "CREATE TRIGGER other AFTER INSERT ON `pa``rent é` FOR EACH ROW INSERT INTO log VALUES ('parent')",
                    "CREATE VIEW v AS SELECT id FROM `pa``rent é`",
                    "INSERT INTO `pa``rent é` VALUES (1), (2)",
                    "INSERT INTO t VALUES (1)");
            List<String> definition = definitionOfTable(db);
            db.awaitSeq();
            JsonNode backup = db.backups().run("/v1/backups", "{'format':'sql'}");
            String restore = BackupClient.path(backup) + "/restore";
            db.execute("DROP TABLE t", "INSERT INTO `pa``rent é` VALUES (3)");

            db.backups().run(restore, "{'only':['" + db.name() + ".t']}");

            assertThat(definitionOfTable(db)).isEqualTo(definition);
            db.execute("INSERT INTO t VALUES (3)");
            assertThat(db.column("SELECT id FROM t ORDER BY id")).containsExactly("1", "3");
            assertThat(db.column("SELECT id FROM v ORDER BY id")).containsExactly("1", "2", "3");
            assertThat(db.column("SELECT note FROM log ORDER BY note"))
                    .containsExactly("parent", "parent", "parent", "t", "t");

            db.execute("DROP VIEW v");
            db.backups().run(restore, "{'only':['" + db.name() + ".v']}");

            assertThat(db.column("SELECT COUNT(*) FROM v")).containsExactly("3");
        }
    }

    private static List<String> definitionOfTable(DatabaseClient db) throws Exception {
        return db.column("SELECT CONCAT_WS(' ', constraint_name, referenced_table_name, referenced_column_name)"
                + " FROM information_schema.key_column_usage WHERE table_schema = DATABASE() AND table_name = 't'"
                + " ORDER BY 1");
    }
}
