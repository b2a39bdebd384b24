package io.shareddb.api.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerificationsTest {
    private final Verifications.Attempts attempts = new Verifications.Attempts();

    @Test
    void retriesOfOneBackupBackOffButAnotherBackupStartsAtOnce() {
        assertThat(IntStream.range(0, 100).filter(minute -> tryBegin("first", minute)))
                .containsExactly(0, 5, 15, 35, 75);
        assertThat(IntStream.range(100, 110).filter(minute -> tryBegin("second", minute)))
                .containsExactly(100, 105);
    }

    private boolean tryBegin(String id, int minute) {
        return attempts.tryBegin(id, Duration.ofMinutes(minute).toNanos());
    }
}
