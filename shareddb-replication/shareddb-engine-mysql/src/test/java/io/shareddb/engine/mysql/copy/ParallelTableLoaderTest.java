package io.shareddb.engine.mysql.copy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.TableSize;
import io.shareddb.log.position.EnginePosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ParallelTableLoaderTest {
    @Test
    void errorInALoadingThreadFailsTheLoad() {
        EngineAccess neverContacted = new EngineAccess(
                "127.0.0.1",
                1,
                1,
                Optional.empty(),
                NetworkPath.DIRECT,
                new Credentials("user", "password"),
                new MysqlDataSource(),
                false,
                false);
        try (ParallelTableLoader loader =
                new ParallelTableLoader(neverContacted, new OutOfMemoryDialect(), new ProgressMeter())) {
            assertThatThrownBy(() -> {
                        loader.begin(new SnapshotFrame.Table(
                                1, "shop", "orders", TableSize.UNKNOWN, List.of("id"), List.of("")));
                        loader.end(new SnapshotFrame.TableEnd(1, 0));
                        loader.await();
                    })
                    .isInstanceOf(EngineException.class)
                    .hasCauseInstanceOf(OutOfMemoryError.class);
        }
    }

    private static final class OutOfMemoryDialect implements LoadDialect {
        @Override
        public Settings settings() {
            return new Settings("test", "Test", List.of(), "DO 1", 1024);
        }

        @Override
        public List<String> beforeRows(SnapshotFrame.Table table) {
            throw new OutOfMemoryError("simulated");
        }

        @Override
        public EnginePosition position(String text) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void clear(AdminSession session) {}

        @Override
        public void afterAccounts(AdminSession session) {}

        @Override
        public void afterRows(AdminSession session) {}

        @Override
        public void finish(AdminSession session, EnginePosition position) {}
    }
}
