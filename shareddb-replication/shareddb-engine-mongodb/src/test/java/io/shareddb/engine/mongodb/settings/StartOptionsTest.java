package io.shareddb.engine.mongodb.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.MongodProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartOptionsTest {
    private static final Mongod.Home HOME = new Mongod.Home(
            new MongodProgram(Path.of("mongod"), new EngineVersion(8, 3, 0)),
            Path.of("/nonexistent"),
            1,
            KeyFile.derive(List.of("key")),
            300);

    private final StartOptions options = new StartOptions(
            HOME, List.of("--notablescan", "--slowms=7", "--setParameter=logLevel=1", "--setParameter=quiet=false"));

    @Test
    void clusterValueReplacesTheConfiguredOption() {
        Map<String, String> values = options.admitted(
                Map.of("notablescan", "false", "slowms", "20", "logLevel", "2", "wiredTigerCacheSizeGB", "0.5"));

        assertThat(options.arguments(values))
                .containsExactly(
                        "--setParameter=quiet=false",
                        "--setParameter=logLevel=2",
                        "--setParameter=notablescan=false",
                        "--slowms=20");
        assertThat(options.cacheMegabytes(values)).isEqualTo(512);
    }

    @Test
    void refusedValueFromABackupNeverReachesTheCommandLine() {
        assertThat(options.admitted(Map.of(
                        "enableTestCommands", "true",
                        "futureOutput", "/etc/file",
                        "enableTestCommands=true", "1",
                        "slowms", "slow",
                        "wiredTigerCacheSizeGB", "10000")))
                .isEmpty();
    }

    @Test
    void resetReturnsToTheConfiguredValue() {
        assertThat(options.resetValue(RuntimeOption.SLOW_THRESHOLD)).isEqualTo("7");
        assertThat(options.resetValue(RuntimeOption.CACHE_SIZE)).isEqualTo("0.293");
        assertThat(options.resetValue(RuntimeOption.OPLOG_SIZE)).isEqualTo("990");
    }

    @Test
    void optionHasARange() {
        assertThat(RuntimeOption.CACHE_SIZE.validate("1.30")).isEqualTo("1.3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RuntimeOption.OPLOG_SIZE.validate("5"))
                .withMessageStartingWith("an integer from 990");
    }
}
