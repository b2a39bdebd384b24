package io.shareddb.engine.mongodb.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParameterTest {
    private static BsonValue bson(String json) {
        return BsonDocument.parse("{values: [" + json + "]}").getArray("values").get(0);
    }

    private static Parameter parameter(String name, String json) {
        return new Parameter(name, bson(json), true, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "enableElectionHandoff",
                "writePeriodicNoops",
                "recoverFromOplogAsStandalone",
                "enableLocalhostAuthBypass",
                "enableTestCommands",
                "backtraceLogFile",
                "processUmask",
                "wiredTigerEngineRuntimeConfig",
                "maxBSONDepth",
                "timeseriesBucketMaxCount",
                "featureFlagSbeFull"
            })
    void parameterThatTheClusterDependsOnIsRefused(String name) {
        assertThat(parameter(name, "1").describe().refusal()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "notablescan, RESULTS",
        "ttlMonitorEnabled, RESULTS",
        "maxIndexBuildMemoryUsageMegabytes, RESOURCES",
        "timeseriesIdleBucketExpiryMemoryUsageThreshold, RESOURCES",
        "replWriterThreadCount, RESOURCES",
        "planCacheSize, RESOURCES",
        "transactionLifetimeLimitSeconds, OTHER",
        "minSnapshotHistoryWindowInSeconds, OTHER",
        "flowControlTargetLagSeconds, OTHER",
        "quiet, OTHER"
    })
    void ordinaryParameterCanBeChanged(String name, Effect effect) {
        assertThat(parameter(name, "1").describe()).isEqualTo(new EngineSetting(name, "1", "", effect, false, ""));
    }

    @Test
    void unknownTextIsRefusedAndHidden() {
        EngineSetting setting = parameter("futureToken", "'secret'").describe();

        assertThat(setting.refusal()).isNotEmpty();
        assertThat(setting.value()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 0, false", "true, 0.5, true", "1, 5000.5, 5000", "1, true, 1", "0.5, 1e-7, 0.0000001"})
    void argumentIsCoercedLikeTheEngineDoes(String present, String argument, String stored) {
        assertThat(parameter("p", present).coerce(bson(argument), "")).isEqualTo(stored);
    }

    @Test
    void textIsNoNumber() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parameter("p", "1").coerce(bson("'1'"), ""));
    }

    @Test
    void componentLevelsAccumulate() {
        String stored = parameter("logComponentVerbosity", "{}")
                .coerce(bson("{storage: {journal: 2}, query: 0}"), "{storage: 1, query: 3, command: 1}");

        assertThat(bson(stored)).isEqualTo(bson("{storage: {verbosity: 1, journal: 2}, query: 0, command: 1}"));
    }
}
