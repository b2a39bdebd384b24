package io.shareddb.server.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.MongoEngines;

/** Opens clients of the Java driver, which the caller closes. */
public final class Mongo {
    private Mongo() {}

    /** Connects as {@code DB_USER} through the client ports of all founding nodes. */
    public static MongoClient connect(TestCluster cluster) {
        return MongoClients.create(cluster.connectionString());
    }

    /** Connects as {@code DB_USER} through the node's client port. */
    public static MongoClient connect(TestNode node) {
        return connect(node, "");
    }

    /** Connects like {@link #connect(TestNode)}, with URI options that each begin with {@code &}. */
    public static MongoClient connect(TestNode node, String options) {
        return MongoClients.create(node.connectionString() + options);
    }

    /** Connects directly to the node's engine, with the operator's privileges and the read concern {@code local}. */
    public static MongoClient connectEngine(TestNode node) {
        return MongoEngines.connect(node.directory(), node.enginePort());
    }
}
