package io.shareddb.engine.mysql.migration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.spi.LiveImport;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a long read of an import does not block the source. */
@Tag(Tags.COPIES)
class SourceLocksIT {
    @Test
    void readGivesWayToFlushTables(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            if (EngineUnderTest.isMySql()) {
                engine.execute("SET GLOBAL super_read_only=0");
            }
            engine.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders AS SELECT 1 AS id");
            EngineAccess access = engine.process().access();
            LiveImport.Endpoint server =
                    new LiveImport.Endpoint(access.host(), access.port(), access.account(), Optional.empty());
            try (Snapshot snapshot = new Snapshot(
                            new LiveImport.Options(server, server, directory, Set.of(), Map.of(), line -> {}));
                    Server other = new Server(server)) {
                other.execute("SET lock_wait_timeout=10");
                snapshot.execute("BEGIN");
                assertThatThrownBy(() -> snapshot.scan(new TableName("shop", "orders", "BASE TABLE", "InnoDB"), () -> {
                            // The unread result keeps the table open.
                            snapshot.connection.query(
                                    "SELECT " + "REPEAT(id, 1000000), ".repeat(40) + "id FROM shop.orders");
                            other.execute("FLUSH LOCAL TABLES");
                            throw new IllegalStateException("flushed");
                        }))
                        .hasMessage("flushed");
            }
        }
    }
}
