package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.managed.EngineBinaries.Product;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataOptionsTest {
    private static final Path DIRECTORY = Path.of("/scratch");

    @Test
    void scratchEngineGetsNoFilePortOrMemoryOfTheLiveEngine(@TempDir Path base) throws IOException {
        String options = """
                --innodb_page_size=8k --loose-innodb-encrypt-log --skip-innodb-file-per-table
                --plugin-load=file_key_management;simple_password_check --file-key-management-filename=/etc/keys
                --innodb-temp-data-file-path=../tmp:12M --general-log-file=/var/log/all --handlersocket-port=9998
                --key-buffer-size=4G --innodb-ft-cache-size=80M --max-statement-time=1 --init-connect=x""";

        assertThat(forScratchEngine(Product.MARIADB, base, options))
                .containsExactly(
                        "--innodb_page_size=8k",
                        "--loose-innodb-encrypt-log",
                        "--skip-innodb-file-per-table",
                        "--plugin-load-add=file_key_management",
                        "--file-key-management-filename=/etc/keys");
    }

    @Test
    void scratchEngineOfMySqlWritesToItsOwnKeyring(@TempDir Path base) throws IOException {
        assertThat(forScratchEngine(
                        Product.MYSQL, base, "--early-plugin-load=keyring_file.so --keyring-file-data=/etc/ring"))
                .startsWith("--early-plugin-load=keyring_file.so")
                .endsWith("--keyring_file_data=" + DIRECTORY.resolve("keyring"));
    }

    @Test
    void requiredOptionsHaveOneSpellingAndNoSecret() {
        assertThat(required("""
                        --loose_innodb_page_size=8K --lower-case --plugin-load=server_audit;k=file_key_management.so
                        --file_key_management_filename=/etc/keys --file-key-management-filekey=secret
                        --hashicorp-key-management-token=secret --innodb-data-file-path=ibdata1:1G;ibdata2:9M"""))
                .containsExactly(
                        "--file-key-management-filename",
                        "--innodb-data-file-path=ibdata1:1G;ibdata2",
                        "--innodb-page-size=8192",
                        "--lower-case-table-names=1",
                        "--plugin-load-add=file_key_management.so");
    }

    @Test
    void defaultsAndTuningAreNotRequired() {
        assertThat(required("""
                        --innodb-page-size=8k --innodb-page-size=16k --lower-case-table-names=0 --sort-buffer-size=4M
                        --innodb-data-file-path=ibdata1:12M:autoextend:max:5G""")).isEmpty();
    }

    private static List<String> required(String options) {
        return new DataOptions(UserOptions.parse(options)).required();
    }

    private static List<String> forScratchEngine(Product product, Path base, String options) throws IOException {
        EngineBinaries binaries = new EngineBinaries(product, base, EngineVersion.parse("8.0.40"), base, base);
        return new DataOptions(UserOptions.parse(options)).forScratchEngine(binaries, DIRECTORY);
    }
}
