package io.shareddb.engine.mysql.check;

import io.shareddb.engine.check.Checksummer;
import io.shareddb.engine.check.ConsistentRead;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.DdlScope;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.history.LoggedDdl;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.engine.mysql.sql.DdlScopeParser;
import io.shareddb.log.archive.LogArchive;
import java.io.IOException;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Computes the checksums of a MariaDB or MySQL engine. Thread-safe.
 *
 * @param gate the gate of the relay from which the engine replicates
 */
public record MySqlChecksummer(MySqlProcess process, LogArchive archive, RelayGate gate) implements Checksummer {
    @Override
    public void pause() {
        gate.hold(ReadView.LEASE);
    }

    @Override
    public void resume() {
        gate.open();
    }

    @Override
    public ConsistentRead connect() throws IOException {
        return new ReadView(process.flavor(), process.access(), archive, gate);
    }

    @Override
    public List<DatabaseObject> findChanged(
            List<DatabaseObject> objects, List<DatabaseObject> nonTransactional, long seq) throws InterruptedException {
        return LaterChanges.findAffected(objects, nonTransactional, archive, seq);
    }

    @Override
    public void addDdlListener(ObjLongConsumer<DdlScope> listener) {
        archive.addObserver(
                LoggedDdl.observer(ddl -> listener.accept(DdlScopeParser.parse(ddl.database(), ddl.sql()), ddl.seq())));
    }
}
