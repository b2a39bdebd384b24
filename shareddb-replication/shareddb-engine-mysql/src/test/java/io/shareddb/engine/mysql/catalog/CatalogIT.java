package io.shareddb.engine.mysql.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.admin.EventStates;
import io.shareddb.engine.mysql.catalog.Catalog.Index;
import io.shareddb.engine.mysql.catalog.Catalog.Program;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Reads the catalog of a real engine, with names that are easy to confuse or to quote incorrectly. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tags.CI)
class CatalogIT {
    private static final String ODD = "it's `ö`, \\ ?";

    private TestEngine engine;
    private AdminSession session;
    private Catalog<RuntimeException> catalog;

    @BeforeAll
    void createSchema(@TempDir Path directory) throws Exception {
        engine = TestEngine.started(directory);
        if (EngineUnderTest.isMySql()) {
            engine.execute("SET GLOBAL super_read_only=0");
        }
        String odd = Quoting.identifier(ODD);
        engine.execute(
                "CREATE DATABASE shop",
                "CREATE DATABASE other",
                "CREATE TABLE other.parent (id INT PRIMARY KEY)",
                "CREATE TABLE shop." + odd + " (a INT, " + odd + " INT, PRIMARY KEY (" + odd + " DESC, a))",
                "CREATE TABLE shop.t (id INT PRIMARY KEY, x INT, y INT, hidden INT INVISIBLE,"
                        + " twice INT AS (id * 2) VIRTUAL,"
                        + " CONSTRAINT a FOREIGN KEY (y, x) REFERENCES shop." + odd + " (" + odd + ", a)"
                        + " ON DELETE SET NULL ON UPDATE CASCADE,"
                        + " CONSTRAINT b FOREIGN KEY (x) REFERENCES other.parent (id)"
                        + " ON DELETE CASCADE ON UPDATE RESTRICT)",
                "CREATE TABLE shop.T (name VARCHAR(20), PRIMARY KEY (name(5)))",
                "CREATE VIEW shop.v AS SELECT 1 AS one",
                "CREATE TRIGGER shop.z BEFORE INSERT ON shop.t FOR EACH ROW SET @a = 1",
                "CREATE TRIGGER shop.a BEFORE INSERT ON shop.t FOR EACH ROW SET @a = 2",
                "CREATE PROCEDURE shop.p() DO 1",
                "CREATE EVENT shop." + odd + " ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1");
        session = AdminSession.open(engine.process().access().administration());
        catalog = Catalog.of(session);
    }

    @AfterAll
    void stop() {
        session.close();
        engine.close();
    }

    @Test
    void listsClientObjects() {
        assertThat(catalog.databases()).containsExactly("other", "shop");
        assertThat(catalog.hiding(List.of("other")).databases())
                .contains("mysql", "shop")
                .doesNotContain("other");
        assertThat(catalog.tables())
                .extracting(TableName::name)
                .containsExactlyInAnyOrder("parent", ODD, "t", "T", "v");
        assertThat(catalog.tableStatuses())
                .extracting(Catalog.TableStatus::table)
                .containsExactlyInAnyOrderElementsOf(catalog.tables());
        assertThat(catalog.columnNames())
                .containsEntry("`shop`.`t`", List.of("id", "x", "y", "hidden", "twice"))
                .containsEntry("`shop`.`T`", List.of("name"));
        assertThat(catalog.routines())
                .extracting(Program::kind, Program::quoted)
                .contains(tuple("PROCEDURE", "`shop`.`p`"));
        assertThat(catalog.triggers()).extracting(Program::name).containsSubsequence("z", "a");
        assertThat(catalog.events()).extracting(Program::name, Program::status).containsExactly(tuple(ODD, "DISABLED"));
    }

    @Test
    void distinguishesNamesThatDifferOnlyInCase() throws Exception {
        try (Connection connection = engine.connectAsClient()) {
            assertDistinguishesCase(Catalog.of(connection));
        }
        assertDistinguishesCase(catalog);
    }

    private static void assertDistinguishesCase(Catalog<?> catalog) throws Exception {
        assertThat(catalog.columns("shop", "T")).extracting(Column::name).containsExactly("name");
        assertThat(catalog.indexes("shop", "T")).containsExactly(new Index("PRIMARY", List.of("name"), true));
        assertThat(catalog.foreignKeys("shop", "T")).isEmpty();
        assertThat(catalog.triggers("shop", "T")).isEmpty();
        assertThat(catalog.triggers("shop", "t")).hasSize(2);
        assertThat(catalog.table("shop", "T").map(TableName::name)).contains("T");
        assertThat(catalog.tableStatus("shop", "V")).isEmpty();
        assertThat(catalog.hasTable("SHOP", "t")).isFalse();
    }

    @Test
    void findsOddNamesThroughEveryConnection() throws Exception {
        List<Column> columns = catalog.columns("shop", ODD);
        assertThat(columns).extracting(Column::name).containsExactly("a", ODD);
        try (BulkConnection bulk = BulkConnection.open(engine.process().access());
                Connection client = engine.connectAsClient()) {
            assertThat(Catalog.of(bulk).columns("shop", ODD)).isEqualTo(columns);
            assertThat(Catalog.of(client).columns("shop", ODD)).isEqualTo(columns);
        }
    }

    @Test
    void marksGeneratedColumns() {
        assertThat(catalog.columns("shop", "t"))
                .filteredOn(Column::isGenerated)
                .extracting(Column::name)
                .containsExactly("twice");
    }

    @Test
    void readsTheSameKeysFromTheCatalogAndFromTheStatement() {
        ForeignKey first = new ForeignKey(
                "shop", "t", "a", List.of("y", "x"), "shop", ODD, List.of(ODD, "a"), "SET NULL", "CASCADE");
        ForeignKey second =
                new ForeignKey("shop", "t", "b", List.of("x"), "other", "parent", List.of("id"), "CASCADE", "RESTRICT");

        assertThat(catalog.foreignKeys("shop", "t")).containsExactly(first, second);
        assertThat(catalog.foreignKeysTo("shop", ODD)).containsExactly(first);
        assertThat(definition("t").foreignKeys()).containsExactly(first, second);
        assertThat(definition("t").foreignKeyClauses())
                .last()
                .asString()
                .startsWith("CONSTRAINT `b` FOREIGN KEY")
                .contains("ON DELETE CASCADE");
        assertThat(definition("t").sqlWithoutForeignKeys()).doesNotContain("CONSTRAINT", "CASCADE", ",\n)");
        assertThat(definition(ODD).primaryKey()).containsExactly(ODD, "a");
        assertThat(definition("T").primaryKey()).as("a key on a prefix").isEmpty();
    }

    @Test
    void recordsEventStatesUnderAHashOfTheEventsName() {
        String key = session.value("SELECT CONCAT('EVENT ', SHA2(CONCAT(HEX(event_schema), '.', HEX(event_name)), 256))"
                + " FROM information_schema.events");

        assertThat(EventStates.currentStates(session)).isEqualTo(Map.of(key, "DISABLED"));
    }

    private TableDefinition definition(String table) {
        return new TableDefinition(
                "shop",
                table,
                ShowCreateReader.definition(session, "TABLE", Quoting.qualified("shop", table))
                        .sql());
    }
}
