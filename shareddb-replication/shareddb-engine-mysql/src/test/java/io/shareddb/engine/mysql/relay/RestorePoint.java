package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.backup.ScratchInstance.HistoryRange;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.dump.DumpWriter;
import io.shareddb.engine.mysql.managed.DataOptions;
import io.shareddb.engine.mysql.scratch.MySqlScratchInstance;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A SQL backup of an idle leader, from which a scratch engine replays the later history. */
final class RestorePoint {
    private final ReplicationFixture fixture;
    private final TestEngine leader;
    private final Path directory;
    private final TaskContext task;
    private final String position;
    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    RestorePoint(ReplicationFixture fixture, TestEngine leader, Path directory) throws IOException {
        this.fixture = fixture;
        this.leader = leader;
        this.directory = directory;
        this.task = new TaskContext(directory, _ -> {});
        this.position = fixture.history.committed().position().text();
        DumpWriter.dump(leader.process(), () -> backup, task, _ -> {});
    }

    /** Starts a scratch engine with the backup. The fixture closes it. */
    MySqlScratchInstance load() throws Exception {
        ScratchEngine engine = ScratchEngine.start(
                EngineUnderTest.binaries(),
                EngineUnderTest.CACHE,
                new DataOptions(List.of()),
                new TestConnections(),
                directory,
                32);
        fixture.resources.add(engine);
        MySqlScratchInstance scratch = new MySqlScratchInstance(engine, leader.process()::access);
        scratch.load(new ByteArrayInputStream(backup.toByteArray()), true, "", task);
        return scratch;
    }

    void replayInto(MySqlScratchInstance scratch) throws IOException {
        var end = fixture.history.committed();
        scratch.replay(new HistoryRange(fixture.history, position, end.position(), end.seq()), task, _ -> {});
    }
}
