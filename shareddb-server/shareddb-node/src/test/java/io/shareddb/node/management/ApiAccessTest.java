package io.shareddb.node.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.config.internal.NodeConfig;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiAccessTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"true, 127.0.0.1, true", "false, 127.0.0.1, false", "true, 192.0.2.1, false", "true, localhost, false"})
    void secretsWithoutALoginNeedTheSettingAndAnAllowedAddress(String setting, String address, boolean allowed) {
        NodeConfig config = NodeConfig.read(
                Map.of(
                        "DB_INIT_PASS",
                        "secret",
                        "CLUSTER_SIZE",
                        "1",
                        "DATA_DIR",
                        directory.toString(),
                        "ALLOWED_CLIENTS",
                        "127.0.0.1",
                        "SECRETS_BY_ADDRESS",
                        setting),
                Map.of());

        assertThat(ApiAccess.mayReadSecrets(config, InetAddress::isLoopbackAddress, address))
                .isEqualTo(allowed);
    }
}
