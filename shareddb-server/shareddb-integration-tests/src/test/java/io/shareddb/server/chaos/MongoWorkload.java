package io.shareddb.server.chaos;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;

/** The counterpart of {@link Workload} for MongoDB. Thread-safe, except for {@link #prepare}. */
interface MongoWorkload {
    String name();

    /** Creates the collections. */
    void prepare(MongoDatabase database);

    /** Runs one operation and records its outcome. Returns whether the operation succeeded. */
    boolean step(MongoClient driver, MongoDatabase database, int node);

    /** Compares the outcomes that were reported to clients with the stored data. All writers have stopped by then. */
    void check(MongoDatabase database);
}
