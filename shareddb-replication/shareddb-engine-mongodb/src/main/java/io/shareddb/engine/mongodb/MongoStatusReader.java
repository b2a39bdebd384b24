package io.shareddb.engine.mongodb;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.monitor.ConnectionActivity;
import io.shareddb.engine.monitor.EngineMetric;
import io.shareddb.engine.monitor.StatusReader;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the state of a MongoDB server on the operator's connections. Thread-safe.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/command/serverStatus/">serverStatus</a>
 */
record MongoStatusReader(ManagedMongo engine) implements StatusReader {
    private static final Logger log = LoggerFactory.getLogger(MongoStatusReader.class);

    /** The other metrics do not apply, because the engine retries conflicting writes instead of locking documents. */
    private static final Map<EngineMetric, String> METRIC_PATHS = Map.of(
            EngineMetric.UPTIME, "uptime",
            EngineMetric.CONNECTIONS, "connections.current",
            EngineMetric.RUNNING_CONNECTIONS, "connections.active",
            EngineMetric.STATEMENTS, "network.numRequests",
            EngineMetric.BYTES_RECEIVED, "network.bytesIn",
            EngineMetric.BYTES_SENT, "network.bytesOut",
            EngineMetric.BUFFER_POOL_REQUESTS, "wiredTiger.cache.pages requested from the cache",
            EngineMetric.BUFFER_POOL_MISSES, "wiredTiger.cache.pages read into cache",
            EngineMetric.ROWS_READ, "metrics.queryExecutor.scannedObjects",
            EngineMetric.FSYNCS, "wiredTiger.connection.total fsync I/Os");

    private static final Map<String, String> VARIABLE_PATHS = Map.of(
            "version", "version",
            "cacheSizeBytes", "wiredTiger.cache.maximum bytes configured",
            "defaultReadConcern", "defaultRWConcern.defaultReadConcern.level",
            "defaultWriteConcern", "defaultRWConcern.defaultWriteConcern.w");

    /** Returns no connections, because the sessions of a node run on the primary, which may be another engine. */
    @Override
    public Map<Long, ConnectionActivity> connections() {
        return Map.of();
    }

    @Override
    public Map<EngineMetric, Double> metrics() {
        BsonDocument status = serverStatus();
        Map<EngineMetric, Double> values = new EnumMap<>(EngineMetric.class);
        METRIC_PATHS.forEach((metric, path) -> find(status, path)
                .ifPresent(value -> values.put(metric, value.asNumber().doubleValue())));
        return values;
    }

    @Override
    public Map<String, String> variables() {
        BsonDocument status = serverStatus();
        Map<String, String> values = new TreeMap<>();
        VARIABLE_PATHS.forEach((name, path) -> find(status, path).ifPresent(value -> values.put(name, text(value))));
        return values;
    }

    private BsonDocument serverStatus() {
        try {
            return engine.server().admin("serverStatus");
        } catch (EngineException e) {
            log.debug("cannot read the engine's status: {}", e.toString());
            return new BsonDocument();
        }
    }

    private static Optional<BsonValue> find(BsonDocument document, String path) {
        Optional<BsonValue> value = Optional.of(document);
        for (String field : path.split("\\.", -1)) {
            value = value.map(parent -> parent.asDocument().get(field));
        }
        return value;
    }

    private static String text(BsonValue value) {
        return value.isNumber()
                ? Long.toString(value.asNumber().longValue())
                : value.asString().getValue();
    }
}
