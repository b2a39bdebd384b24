package io.shareddb.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.tls.NodeTls;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsSettingsTest {
    @TempDir
    Path directory;

    private NodeConfig config(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("DB_INIT_PASS", "secret", "CLUSTER_SIZE", "1", "DATA_DIR", directory.toString()));
        return NodeConfig.read(all, Map.of());
    }

    private CertificateFiles generate() throws IOException {
        CertificateFiles files = new CertificateFiles(directory.resolve("own.crt"), directory.resolve("own.key"));
        files.generate("own", List.of());
        return files;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # BIND_ADDRESS, CLIENT_TLS, ADMIN_TLS, TLS on the admin port
            192.0.2.1,      off,        require,   true
            192.0.2.1,      off,        off,       false
            192.0.2.1,      require,    off,       false
            127.0.0.1,      off,        require,   false
            """)
    void eachPortFollowsItsOwnSetting(String bind, String client, String admin, boolean adminUsesTls)
            throws IOException {
        CertificateFiles files = generate();
        NodeConfig config = config(Map.of(
                "BIND_ADDRESS",
                bind,
                "CLIENT_TLS",
                client,
                "ADMIN_TLS",
                admin,
                "CLIENT_TLS_CERT",
                files.certificate().toString(),
                "CLIENT_TLS_KEY",
                files.key().toString()));
        try (CertificateWatcher watcher = new CertificateWatcher("node", InstantSource.system())) {
            PortTls tls = PortTls.of(config, watcher);

            assertThat(tls.admin().isPresent()).isEqualTo(adminUsesTls);
            assertThat(tls.client().required()).isEqualTo(client.equals("require"));
            assertThat(new NodeLayout(directory).clientCertificate()).doesNotExist();
        }
    }

    @Test
    void configuredCertificateReplacesThatOfTheClusterSecret() throws IOException {
        CertificateFiles files = generate();
        String certificate = files.certificate().toString();
        NodeConfig config = config(Map.of(
                "CLUSTER_TLS_CERT",
                certificate,
                "CLUSTER_TLS_CA",
                certificate,
                "CLUSTER_TLS_KEY",
                files.key().toString()));

        assertThat(NodeTrust.of(config).tls().map(NodeTls::chain))
                .contains(files.read().chain());
    }

    @Test
    void emptySecretFileIsNotUsedAsTheSecret() throws IOException {
        Files.writeString(ClusterSecretFile.findOrCreate(directory), "\n");

        assertThatThrownBy(() -> config(Map.of())).hasMessageContaining("is empty");
    }

    @Test
    void nodesUseTlsUnlessItIsTurnedOff() throws IOException {
        assertThat(NodeTrust.of(config(Map.of())).tls()).isPresent();
        assertThat(NodeTrust.of(config(Map.of("CLUSTER_TLS", "off"))).tls()).isEmpty();
    }
}
