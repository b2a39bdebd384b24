package io.shareddb.engine.managed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SocketDirectoryTest {
    @Test
    void socketPathFitsOnMacOs() {
        for (int length = 70; length < 90; length++) {
            Path directory = SocketDirectory.choose(Path.of("/" + "d".repeat(length)), 20);

            assertThat(directory.resolve("s".repeat(20)).toString()).hasSizeLessThanOrEqualTo(102);
        }
    }
}
