package io.shareddb.proxy.mongodb.admin;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.shareddb.log.io.DaemonThreads;

/** A driver for a proxy or an engine on this machine, whose operations time out after three seconds. Thread-safe. */
record LoopbackClient(MongoClient driver) implements AutoCloseable {
    static LoopbackClient open(int port, MongoCredential credential) {
        String options =
                "directConnection=true&appName=shareddb&maxPoolSize=8&timeoutMS=3000&serverMonitoringMode=poll";
        return new LoopbackClient(MongoClients.create(MongoClientSettings.builder()
                .applyConnectionString(new ConnectionString("mongodb://127.0.0.1:" + port + "/?" + options))
                .credential(credential)
                .build()));
    }

    /** Does not block, although the driver waits for a primary to end its sessions. */
    @Override
    public void close() {
        DaemonThreads.start("mongodb-client-close", driver::close);
    }
}
