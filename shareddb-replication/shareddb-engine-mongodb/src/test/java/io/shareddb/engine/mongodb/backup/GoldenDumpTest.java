package io.shareddb.engine.mongodb.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.backup.TaskContext;
import io.shareddb.testing.GoldenFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(GoldenFiles.class)
class GoldenDumpTest {
    /** The collection is capped, so its checksum also covers the order of the documents. */
    private static final Definition ITEMS = new Definition(
            new Namespace("shop", "items"),
            BsonDocument.parse("{capped: true, size: 4096}"),
            List.of(BsonDocument.parse("{v: 2, key: {name: 1}, name: 'name_1'}")));

    @Test
    void dumpOfAnEarlierBuildIsRead(@TempDir Path directory) throws IOException {
        InputStream in = new ByteArrayInputStream(GoldenFiles.read("dump.bin"));
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        DumpFile.writeHeader(header);
        List<String> documents = new ArrayList<>();

        assertThat(in.readNBytes(header.size())).isEqualTo(header.toByteArray());
        RawBsonDocument definition = Objects.requireNonNull(DumpFile.read(in, 1 << 10));
        DumpFile.readDocuments(
                in, ITEMS, next -> documents.add(next.toJson()), new TaskContext(directory, phase -> {}));

        assertThat(Definition.read(definition)).isEqualTo(ITEMS);
        assertThat(ITEMS.write().toJson()).isEqualTo(definition.toJson());
        assertThat(documents).containsExactly("{\"_id\": 1}", "{\"_id\": 2}");
        assertThat(DumpFile.read(in, 1 << 10)).as("the end mark").isNull();
        assertThat(in).isEmpty();
    }
}
