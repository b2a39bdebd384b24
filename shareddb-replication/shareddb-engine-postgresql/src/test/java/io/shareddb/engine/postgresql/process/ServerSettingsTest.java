package io.shareddb.engine.postgresql.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.spi.EngineConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerSettingsTest {
    private static final String PRELOAD = "--shared_preload_libraries=pg_partman_bgw";

    private static ServerSettings settings(String... options) {
        return ServerSettings.of(new EngineConfig(
                "postgresql",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                128,
                List.of(options),
                Path.of("cache"),
                false,
                false));
    }

    @Test
    void workerOfPartmanDoesNotRunAsTheAdministratorByDefault() {
        assertThat(settings(PRELOAD).values()).containsEntry("pg_partman_bgw.role", "partman");
        assertThat(settings(PRELOAD, "--pg_partman_bgw.role=app").values()).containsEntry("pg_partman_bgw.role", "app");
    }
}
