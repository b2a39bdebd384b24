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
    void clockOfAProcessGoesWrongAndRight() throws Exception {
        Optional<Clock> made = Clock.of(directory.resolve("clock"));
        assertThat(made).as("a C compiler is there").isPresent();
        Clock clock = made.get();
        clock.set(-86_400);
        assertThat(lateness(clock)).isBetween(86_390L, 86_410L);
        clock.set(0);
        assertThat(lateness(clock)).isBetween(-10L, 10L);
    }

    /** Returns the number of seconds by which the clock of a process started through a shell is behind. */
    private static long lateness(Clock clock) throws Exception {
        ProcessBuilder date = new ProcessBuilder("sh", "-c", "date +%s");
        date.environment().putAll(clock.environment());
        String told = new String(date.start().getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        return Instant.now().getEpochSecond() - Long.parseLong(told.strip());
    }
}
