package io.shareddb.engine.mysql.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GoldenFiles.class)
class GoldenSchemaTest {
    /** An existing cluster keeps its tables, so a changed definition would reach only new clusters. */
    @Test
    void metadataTablesAreDefinedAsBefore() throws IOException {
        GoldenFiles.assertBytes("metadata.sql", (String.join(";\n", MySqlMetadata.SCHEMA_DDL) + ";\n").getBytes(UTF_8));
    }
}
