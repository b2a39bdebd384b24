package io.shareddb.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.api.admin.settings.StoredValues;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.StartupValues;
import io.shareddb.node.tls.CertificateWatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which live settings reach the archive, and which of them a rebuilt node takes. */
class ArchivedConfigurationTest {
    private static final Map<Setting, String> LOST_NODE =
            Map.of(Setting.ALLOWED_CLIENTS, "10.0.0.0/8", Setting.ENGINE_OPTIONS, "--innodb-io-capacity=300");

    @TempDir
    Path directory;

    @Test
    void liveValuesOverrideAnUnchangedOrAbsentStartupValue() throws IOException {
        for (Map<Setting, String> startup : List.of(LOST_NODE, Map.<Setting, String>of())) {
            RebuildPoint.Settings selected = select(startup, archived());
            RuntimeSettings rebuilt = start(startup);

            rebuilt.restore(selected);

            assertThat(selected.omissions()).isEmpty();
            assertThat(rebuilt.findRule("10.0.0.8")).isEmpty();
            assertThat(rebuilt.findRule("10.0.0.7")).isPresent();
            assertThat(rebuilt.engine().values().setFor(StoredValues.ALL_NODES))
                    .isEqualTo(Map.of("innodb_io_capacity", "900"));
        }
    }

    @Test
    void newStartupValueWinsAndIsReported() throws IOException {
        RebuildPoint.Settings selected = select(
                Map.of(Setting.ALLOWED_CLIENTS, "127.0.0.1", Setting.ENGINE_OPTIONS, "--innodb-io-capacity=100"),
                archived());

        assertThat(selected.node()).isEmpty();
        assertThat(selected.engine()).isEmpty();
        assertThat(String.join(" ", selected.omissions()))
                .contains("ALLOWED_CLIENTS=10.0.0.7 is not restored", "innodb_io_capacity=900 is not restored");
    }

    @Test
    void archiveCannotChooseTheTargetOfTheNewCluster() {
        Configuration archived =
                new Configuration(Map.of("BACKUP_TARGET", "/old"), Map.of(), Map.of(), Map.of(), List.of("app.key"));

        RebuildPoint.Settings selected = select(Map.of(), archived);

        assertThat(selected.node()).isEmpty();
        assertThat(String.join(" ", selected.omissions())).contains("BACKUP_TARGET is not", "app.key was not archived");
    }

    @Test
    void repeatedRestoreUndoesNoChangeOfTheNewCluster() throws IOException {
        RebuildPoint.Settings selected = select(Map.of(), archived());
        RuntimeSettings rebuilt = start(Map.of());
        rebuilt.restore(selected);
        rebuilt.applyIfNewer(rebuilt.prepareChange(Map.of("ALLOWED_CLIENTS", Optional.empty()), 1));

        rebuilt.restore(selected);

        assertThat(rebuilt.changed().values()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app.jwt_secret | hunter2 | true
            ldapQueryPassword | hunter2 | true
            app.api_key | hunter2 | true
            app.upstream | host=db password=hunter2 | true
            app.upstream | https://me:hunter2@example.org/ | true
            password_encryption | scram-sha-256 | false
            disconnect_on_expired_password | ON | false
            innodb_ft_min_token_size | 4 | false
            optimizer_switch | extended_keys=on | false
            """)
    void credentialsAreWithheld(String name, String value, boolean secret) throws IOException {
        RuntimeSettings settings = start(Map.of());
        settings.engine().restore(Map.of(name, value));

        Configuration stored = settings.configuration(Map.of(name, value));

        assertThat(stored.withheld()).isEqualTo(secret ? List.of(name) : List.of());
        assertThat(stored.engine()).isEqualTo(stored.replicated()).hasSize(secret ? 0 : 1);
    }

    private Configuration archived() throws IOException {
        RuntimeSettings lost = start(LOST_NODE);
        lost.applyIfNewer(lost.prepareChange(Map.of("ALLOWED_CLIENTS", Optional.of("10.0.0.7")), 1));
        lost.engine().restore(Map.of("innodb_io_capacity", "900"));
        return lost.configuration(Map.of("time_zone", "+02:00"));
    }

    private static RebuildPoint.Settings select(Map<Setting, String> startup, Configuration archived) {
        return new StartupValues(config(startup)).select(archived, Optional.empty());
    }

    private RuntimeSettings start(Map<Setting, String> startup) throws IOException {
        return new RuntimeSettings(
                config(startup),
                new FileStateStore(Files.createTempDirectory(directory, "node")),
                new CertificateWatcher("node", InstantSource.system()));
    }

    private static NodeConfig config(Map<Setting, String> startup) {
        return NodeConfig.read(Map.of("DB_INIT_PASS", "secret", "CLUSTER_SIZE", "1"), startup);
    }
}
