package io.shareddb.engine.mongodb.oplog;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoException;
import com.mongodb.client.MongoDatabase;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.mongodb.process.DataOptions;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.log.position.WriteOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * Reads the oplog of a stopped member. Its engine runs as a standalone server meanwhile, and so contacts no peer.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/tutorial/perform-maintence-on-replica-set-members/">Maintenance</a>
 */
public final class StoppedMember {
    private static final String TRUNCATION_POINT = "oplogTruncateAfterPoint";

    private StoppedMember() {}

    /** Implements {@link io.shareddb.engine.spi.EngineProvider#lastReplicaWrite}. */
    public static WriteOrder lastWrite(MongodProgram program, DataOptions options, Path directory)
            throws IOException, InterruptedException {
        KeyFile keys = KeyFile.derive(List.of(UUID.randomUUID().toString()));
        Mongod.Home home =
                new Mongod.Home(program, directory, EngineResources.freePort(), keys, Mongod.MIN_CACHE_MEGABYTES);
        Mongod.killOrphans(home.data());
        Mongod server = Mongod.temporary(home, options, List.of());
        try {
            server.awaitReady();
            return lastWrite(server.client().getDatabase("local"));
        } catch (MongoException e) {
            throw new IOException("cannot read the oplog in " + home.data() + ": " + e.getMessage(), e);
        } finally {
            var _ = server.stop(ChildProcess.UNLIMITED);
        }
    }

    private static WriteOrder lastWrite(MongoDatabase local) {
        // After a crash, the oplog may have holes beyond this point. The member discards that part at its next start.
        BsonDocument limit = local.getCollection("replset.oplogTruncateAfterPoint", BsonDocument.class)
                .find(document(TRUNCATION_POINT, document("$gt", new BsonTimestamp())))
                .first();
        BsonDocument kept =
                limit == null ? document() : document("ts", document("$lte", limit.getTimestamp(TRUNCATION_POINT)));
        BsonDocument last = local.getCollection("oplog.rs", BsonDocument.class)
                .find(kept)
                .sort(document("$natural", -1))
                .first();
        return last == null ? WriteOrder.NONE : OplogPosition.of(0, last).writeOrder();
    }
}
