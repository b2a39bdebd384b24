package io.shareddb.cluster.storage;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceActivityTest {
    @TempDir
    private Path directory;

    private boolean isBusy(DeviceActivity device, int second, long sectors) throws IOException {
        Files.writeString(
                directory.resolve("stat"),
                "   38211     9120  2991030    10244    81544   120376 " + sectors + "   90412        2    31200\n");
        return device.isBusy(SECONDS.toNanos(second));
    }

    @Test
    void deviceIsBusyOnlyWhileItCompletesSubstantialWrites() throws IOException {
        DeviceActivity device = new DeviceActivity(directory.resolve("stat"), 0);

        assertThat(isBusy(device, 1, 100_000)).isTrue();
        assertThat(isBusy(device, 5, 160_000)).isTrue();
        assertThat(isBusy(device, 7, 160_008)).isTrue();
        assertThat(isBusy(device, 9, 160_016)).isFalse();
    }

    @Test
    void removedDeviceIsNotBusy() {
        assertThat(new DeviceActivity(directory.resolve("absent"), 0).isBusy(1)).isFalse();
    }
}
