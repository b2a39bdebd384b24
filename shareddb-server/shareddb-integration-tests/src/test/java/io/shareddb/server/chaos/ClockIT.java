package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the adjustable clock of the chaos harness, which needs a C compiler. */
@Tag(Tags.SOAK)
class ClockIT {
    @TempDir
    Path directory;

    @Test
    void processClockCanBeShiftedAndRestored() throws Exception {
        Optional<NodeClock> created = NodeClock.of(directory.resolve("clock"));
        assertThat(created).as("the clock library, which requires a C compiler").isPresent();
        NodeClock clock = created.get();
        clock.setOffset(-86_400);
        assertThat(secondsBehind(clock)).isBetween(86_390L, 86_410L);
        clock.setOffset(0);
        assertThat(secondsBehind(clock)).isBetween(-10L, 10L);
    }

    /** Returns the number of seconds by which the clock of a process started through a shell is behind. */
    private static long secondsBehind(NodeClock clock) throws Exception {
        ProcessBuilder date = new ProcessBuilder("sh", "-c", "date +%s");
        date.environment().putAll(clock.environment());
        String output = new String(date.start().getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        return Instant.now().getEpochSecond() - Long.parseLong(output.strip());
    }
}
