package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.Engine;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.engine.settings.EngineConfigurator.Outcome;
import io.shareddb.engine.settings.EngineConfigurator.Values;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.engine.spi.EngineOwner;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts one engine with stored values that no validation on this version has seen. */
@Tag(Tags.MONGODB)
@Tag(Tags.NIGHTLY)
class MongoStartValuesIT {
    @Test
    @ExpectedLog("the engine did not start with the new value of maxSessions")
    void badValueCostsNoEngine(@TempDir Path directory) throws Exception {
        try (ManagedMongo engine = create(directory)) {
            StartValues values = engine.startValues().orElseThrow();
            values.set(Map.of("removedByAnUpgrade", "1", "maxSessions", "20000", "enableTestCommands", "true"));
            assertThat(engine.start()).isTrue();

            assertThat(values.failure()).isEmpty();
            Outcome outcome = engine.settings().apply(new Values(values.wanted(), Map.of()));
            assertThat(outcome.refused()).containsOnlyKeys("removedByAnUpgrade", "enableTestCommands");
            assertThat(outcome.pendingRestart()).isEmpty();

            values.set(Map.of("removedByAnUpgrade", "1", "maxSessions", "true", "enableTestCommands", "true"));
            assertThat(engine.start()).isFalse();

            assertThat(values.failure().orElseThrow().names()).containsExactly("maxSessions");
            BsonDocument read = BsonDocument.parse("{getParameter: 1, maxSessions: 1}");
            assertThat(engine.server().admin(read, Engine.READ_TIMEOUT))
                    .containsEntry("maxSessions", new BsonInt32(20_000));
        }
    }

    private static ManagedMongo create(Path directory) throws IOException {
        EngineConfig config = new EngineConfig(
                "mongodb",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                256,
                List.of(),
                directory,
                false,
                false);
        EngineInstallation.Resources resources = new EngineInstallation.Resources(
                directory,
                directory,
                EngineResources.freePort(),
                new Credentials("root", "secret"),
                Optional.empty(),
                new EngineOwner("cluster", "node"),
                () -> List.of("00".repeat(32)),
                new MemoryBudget(0));
        return new ManagedMongo(MongodProgram.locate(config), config, resources);
    }
}
