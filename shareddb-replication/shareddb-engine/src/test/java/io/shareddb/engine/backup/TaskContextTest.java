package io.shareddb.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskContextTest {
    private final List<Long> percentages = new ArrayList<>();
    private final TaskContext task =
            new TaskContext(Path.of("unused"), phase -> {}, percent -> percentages.add(Math.round(percent)));

    @Test
    void eachPartCoversAShareThatIsProportionalToItsSize() throws IOException {
        List<String> results = task.mapInParts(List.of(2_000L, 8_000L), Long::longValue, (rows, part) -> {
            part.report("reading", rows / 2, rows);
            return rows + " rows";
        });

        assertThat(results).containsExactly("2000 rows", "8000 rows");
        assertThat(percentages).containsExactly(0L, 10L, 20L, 60L);
    }

    @Test
    void lowEstimateDoesNotCompleteThePhaseAndAMissingOneReportsNoPercentage() throws IOException {
        task.report("reading", 500, 100);
        task.report("reading", 500, 0);

        assertThat(percentages).containsExactly(99L);
    }
}
