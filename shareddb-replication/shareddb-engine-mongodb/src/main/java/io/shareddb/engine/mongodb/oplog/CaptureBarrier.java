package io.shareddb.engine.mongodb.oplog;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.log.history.ReadableHistory;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Waits until the asynchronous history has caught up with the engines. Works on every node. Thread-safe. */
public record CaptureBarrier(Mongod server, ReadableHistory history) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);

    /** Returns a captured position that includes every write that the primary acknowledged before this call. */
    public OplogPosition await() {
        long startNanos = System.nanoTime();
        Map<BsonValue, Set<BsonValue>> heartbeats = new HashMap<>();
        while (true) {
            for (BsonValue value : server.admin("replSetGetStatus").getArray("members")) {
                BsonDocument member = value.asDocument();
                if (member.getString("stateStr").getValue().equals("PRIMARY")) {
                    // The first heartbeat is old, and the second one may have been in flight before this call.
                    Set<BsonValue> seen = heartbeats.computeIfAbsent(member.getString("name"), name -> new HashSet<>());
                    if (member.containsKey("self")
                            || (seen.add(member.getDateTime("lastHeartbeat")) && seen.size() > 2)) {
                        return await(member.getDocument("optime"));
                    }
                }
            }
            pause(startNanos, "the replica set has no primary");
        }
    }

    /** Waits until the history has passed {@code optime}. After a rollback, the history lacks the returned position. */
    public OplogPosition await(BsonDocument optime) {
        OplogPosition end = end();
        long progressNanos = System.nanoTime();
        while (end.timestamp().compareTo(optime.getTimestamp("ts")) < 0) {
            pause(progressNanos, "the leader has not captured the latest writes");
            if (!end().equals(end)) {
                end = end();
                progressNanos = System.nanoTime();
            }
        }
        return OplogPosition.of(end.chain(), optime);
    }

    private OplogPosition end() {
        return OplogPosition.parse(history.committed().position().text());
    }

    private void pause(long sinceNanos, String problem) {
        if (server.awaitExit(POLL_INTERVAL)
                || Thread.currentThread().isInterrupted()
                || System.nanoTime() - sinceNanos > STALL_TIMEOUT.toNanos()) {
            throw new EngineException(problem);
        }
    }
}
