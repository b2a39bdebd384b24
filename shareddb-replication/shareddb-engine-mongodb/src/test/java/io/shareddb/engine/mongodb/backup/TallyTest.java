package io.shareddb.engine.mongodb.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.backup.TaskContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;

class TallyTest {
    @Test
    void progressAdvancesWithinACollection() throws IOException {
        List<Double> percentages = new ArrayList<>();
        TaskContext task = new TaskContext(Path.of("unused"), phase -> {}, percentages::add);
        Definition items = new Definition(new Namespace("shop", "items"), new BsonDocument(), List.of());
        RawBsonDocument megabyte = RawBsonDocument.parse("{text: '" + "x".repeat(1 << 20) + "'}");

        Tally tally = new Tally(items, 4, task, "Copying");
        for (int i = 0; i < 4; i++) {
            tally.add(megabyte);
        }

        assertThat(percentages).containsExactly(0.0, 25.0, 50.0, 75.0, 99.0);
    }
}
