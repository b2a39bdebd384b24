package io.shareddb.server.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.SwitchoverContract;
import org.bson.Document;

@OnMongoCluster
class MongoSwitchoverIT extends SwitchoverContract {
    MongoSwitchoverIT(TestCluster cluster) {
        super(cluster);
    }

    @Override
    protected Client connect(TestNode node) {
        MongoClient client = Mongo.connect(node);
        return new DriverClient(client, client.getDatabase("switchover"), client.startSession());
    }

    /** Uses no {@code withTransaction}, whose retries would hide a rollback. */
    private record DriverClient(MongoClient client, MongoDatabase database, ClientSession session) implements Client {
        @Override
        public void create(String table) {
            database.createCollection(table);
        }

        @Override
        public void drop(String table) {
            database.getCollection(table).drop();
        }

        @Override
        public void begin() {
            session.startTransaction();
        }

        @Override
        public void commit() {
            session.commitTransaction();
        }

        @Override
        public void insert(String table, int id) {
            database.getCollection(table).insertOne(session, new Document("_id", id));
        }

        @Override
        public long count(String table) {
            return database.getCollection(table).countDocuments(session);
        }

        @Override
        public void close() {
            session.close();
            client.close();
        }
    }
}
