package io.shareddb.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartValuesTest {

    private static final Map<String, String> WORKING = Map.of("cache", "1", "path", " \"größe\" = a\\b");

    private static Map<String, String> startUnlessHuge(Map<String, String> values) {
        if (values.containsValue("huge")) {
            throw new EngineException("out of memory");
        }
        return values;
    }

    @Test
    void engineReturnsToTheValuesOfAnEarlierProcess(@TempDir Path directory) throws InterruptedException {
        StartValues first = new StartValues(directory);
        first.set(WORKING);
        assertThat(first.start(StartValuesTest::startUnlessHuge)).isEqualTo(WORKING);

        StartValues second = new StartValues(directory);
        second.set(Map.of("cache", "huge", "path", " \"größe\" = a\\b"));

        assertThat(second.start(StartValuesTest::startUnlessHuge)).isEqualTo(WORKING);
        assertThat(second.started()).isEqualTo(WORKING);
        assertThat(second.failure().orElseThrow().describe()).contains("change of cache,", "out of memory");

        second.set(WORKING);
        assertThat(second.failure()).isEmpty();
    }

    @Test
    void failureWithTheWorkingValuesIsNotBlamedOnTheNewOnes(@TempDir Path directory) {
        StartValues values = new StartValues(directory);
        values.set(WORKING);

        assertThatThrownBy(() -> values.start(given -> {
                    throw new EngineException("damaged, with " + given.size() + " values");
                }))
                .hasMessage("damaged, with 0 values");
        assertThat(values.failure()).isEmpty();
    }
}
