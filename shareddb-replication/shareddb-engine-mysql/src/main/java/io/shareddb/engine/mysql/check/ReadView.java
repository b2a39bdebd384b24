package io.shareddb.engine.mysql.check;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.Buckets;
import io.shareddb.engine.check.ConsistentRead;
import io.shareddb.engine.check.ConsistentRead.RowSample;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.Fingerprint;
import io.shareddb.engine.check.Fingerprint.Checksum;
import io.shareddb.engine.mysql.admin.NamedLock;
import io.shareddb.engine.mysql.admin.SqlEngine;
import io.shareddb.engine.mysql.admin.StopwordSetting;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.check.ObjectCatalog.Definition;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.BulkConnection.RowSink;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.log.history.ReadableHistory;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One consistent read of a MariaDB or MySQL engine. */
final class ReadView implements ConsistentRead {
    private static final Logger log = LoggerFactory.getLogger(ReadView.class);

    /** The maximum time for which a follower's engine stays paused if the leader does not respond. */
    static final Duration LEASE = Duration.ofSeconds(3);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration MIN_SCAN_TIME_BEFORE_YIELD = Duration.ofSeconds(1);

    /** The storage engines whose rows are compared. All others store their rows elsewhere or lose them at a restart. */
    private static final Set<String> PERSISTENT_ENGINES = Set.of("innodb", "myisam", "aria", "csv", "archive");

    private final SqlEngine engine;
    private final EngineAccess access;
    private final ReadableHistory history;
    private final RelayGate gate;
    private final BulkConnection innodbConnection; // Reads only InnoDB tables, which support savepoints.
    private final BulkConnection auxiliaryConnection;
    private final ObjectCatalog catalog;
    private @Nullable ActiveScan activeScan; // Guarded by this, so that a KILL never hits the next statement.

    private record ActiveScan(String connectionId, long sinceNanos) {}

    /** Connects to the engine without starting the read. */
    ReadView(MySqlFlavor flavor, EngineAccess access, ReadableHistory history, RelayGate gate) throws IOException {
        this.access = access;
        this.history = history;
        this.gate = gate;
        engine = (SqlEngine) flavor.administer(access);
        innodbConnection = engine.connectReader();
        try {
            auxiliaryConnection = engine.connectReader();
        } catch (IOException | RuntimeException e) {
            innodbConnection.close();
            throw e;
        }
        catalog = new ObjectCatalog(auxiliaryConnection);
    }

    /**
     * Overrides the settings that clients may have changed globally. Returns the engine's series, for example
     * {@code 11.4}.
     */
    @Override
    public String prepare() throws IOException {
        for (BulkConnection connection : List.of(innodbConnection, auxiliaryConnection)) {
            connection.execute("SET SESSION autocommit=1, lock_wait_timeout=5, wait_timeout=86400, sql_big_selects=1,"
                    + " sql_select_limit=18446744073709551615");
            connection.execute(NamedLock.PERSISTENT_COPY.markSql()); // Outside elections, one scan yields.
        }
        return queryValue(auxiliaryConnection, "SELECT SUBSTRING_INDEX(VERSION(), '-', 1)");
    }

    @Override
    public long beginOnLeader(long minSeq) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        do {
            Optional<Long> seq = engine.beginRead(
                            innodbConnection, () -> history.committed().position())
                    .map(history::resolve)
                    .filter(resolved -> !resolved.diverged() && resolved.nextSeq() > minSeq)
                    .map(resolved -> resolved.nextSeq() - 1);
            if (seq.isPresent()) {
                return seq.get();
            }
            TimeUnit.MILLISECONDS.sleep(1);
        } while (System.nanoTime() - startNanos < LEASE.toNanos());
        throw new EngineException("cannot start a read at a known sequence number within " + LEASE.toSeconds() + " s");
    }

    @Override
    public void beginOnFollower(long seq) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try {
            do {
                advance(seq);
                if (System.nanoTime() - startNanos > CATCH_UP_TIMEOUT.toNanos()) {
                    throw new EngineException(
                            "the engine did not reach seq " + seq + " in " + CATCH_UP_TIMEOUT.toSeconds() + " s");
                }
                TimeUnit.MILLISECONDS.sleep(1);
            } while (history.committed().seq() < seq || !engine.awaitApplied(history.positionAt(seq), POLL_INTERVAL));
            innodbConnection.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            advance(seq); // Fails if a later transaction has passed the gate.
        } finally {
            gate.open();
        }
    }

    private void advance(long seq) {
        if (!gate.advance(seq, LEASE)) {
            throw new EngineException("the engine could not be paused at seq " + seq);
        }
    }

    /** Lists the objects to compare. Accounts are omitted on an external engine, which may have local accounts. */
    @Override
    public List<DatabaseObject> objects() throws IOException {
        return catalog.list(access.managed());
    }

    @Override
    public List<Fingerprint> fingerprints(List<DatabaseObject> objects, Predicate<DatabaseObject> withRows)
            throws IOException {
        Map<DatabaseObject, Definition> definitions = readTogether(objects);
        List<Fingerprint> all = new ArrayList<>();
        for (DatabaseObject object : objects) {
            all.add(fingerprint(object, definitions.get(object), withRows.test(object)));
        }
        return all;
    }

    /** Omits a group of objects if an error occurs, which may concern only one of them. */
    private Map<DatabaseObject, Definition> readTogether(List<DatabaseObject> objects) throws IOException {
        Map<List<String>, List<DatabaseObject>> groups =
                objects.stream().collect(Collectors.groupingBy(object -> List.of(object.kind(), object.database())));
        Map<DatabaseObject, Definition> definitions = new HashMap<>();
        for (List<DatabaseObject> group : groups.values()) {
            try {
                definitions.putAll(catalog.read(group));
            } catch (EngineException e) {
                log.debug("reading {} objects one by one: {}", group.size(), e.getMessage());
            }
        }
        return definitions;
    }

    private Fingerprint fingerprint(DatabaseObject object, @Nullable Definition known, boolean withRows)
            throws IOException {
        try {
            Definition definition = known == null ? catalog.read(object) : known;
            String hash = ObjectCatalog.definitionHash(definition.description().lines());
            boolean innodb = definition.storageEngine().equals("innodb");
            String settings = innodb && definition.description().hasFullTextIndex() ? stopwordSetting(object) : null;
            if (!withRows) {
                return new Fingerprint(hash, Checksum.EMPTY, true, "", settings);
            }
            Checksum content = PERSISTENT_ENGINES.contains(definition.storageEngine())
                    ? checksums(object, definition, Buckets.ALL, 0).getOrDefault(0L, Checksum.EMPTY)
                    : Checksum.EMPTY;
            return new Fingerprint(hash, content, innodb, "", settings);
        } catch (EngineException e) {
            if (!(e.getCause() instanceof SQLException cause)) {
                throw e;
            }
            String error = cause.getErrorCode() == EngineErrors.QUERY_INTERRUPTED
                    ? "the read was aborted because it blocked a statement that needed the table"
                    : "error " + cause.getErrorCode() + ": " + cause.getMessage();
            return new Fingerprint("", Checksum.EMPTY, false, error);
        }
    }

    /** Returns null if the table has no such setting, or if the engine does not report it. */
    private @Nullable String stopwordSetting(DatabaseObject table) {
        try (AdminSession session = AdminSession.open(access.administration())) {
            session.discardOnClose();
            session.execute("SET SESSION lock_wait_timeout=5");
            StopwordSetting setting = StopwordSetting.read(
                    session, new TableName(table.database(), table.name(), "BASE TABLE", "InnoDB"));
            return setting == StopwordSetting.DEFAULT ? null : "stopwords=" + setting;
        }
    }

    @Override
    public Map<Long, Checksum> checksums(DatabaseObject table, Buckets buckets, int bits) throws IOException {
        return checksums(table, catalog.read(table), buckets, bits);
    }

    private Map<Long, Checksum> checksums(DatabaseObject table, Definition definition, Buckets buckets, int bits)
            throws IOException {
        ObjectCatalog.ScanQuery scan = ObjectCatalog.scanQuery(table, definition);
        Map<Long, Checksum> sums = new HashMap<>();
        scanTable(definition, scan, new RowHasher(scan.keyColumns(), (keyHash, rowHash) -> {
            if (buckets.contains(keyHash)) {
                sums.merge(Buckets.prefix(keyHash, bits), new Checksum(1, rowHash), Checksum::plus);
            }
        }));
        return sums;
    }

    @Override
    public Map<Long, RowSample> samples(DatabaseObject table, Buckets buckets) throws IOException {
        Definition definition = catalog.read(table);
        ObjectCatalog.ScanQuery scan = ObjectCatalog.scanQuery(table, definition);
        RowSampler sampler = new RowSampler(scan, buckets);
        scanTable(definition, scan, sampler);
        return sampler.samples();
    }

    private void scanTable(Definition table, ObjectCatalog.ScanQuery scan, RowSink sink) throws IOException {
        BulkConnection connection = table.storageEngine().equals("innodb") ? innodbConnection : auxiliaryConnection;
        innodbConnection.execute("SAVEPOINT before_table");
        setActiveScan(new ActiveScan(queryValue(connection, "SELECT CONNECTION_ID()"), System.nanoTime()));
        try {
            connection.read(scan.sql(), sink);
        } finally {
            setActiveScan(null);
            releaseTableLock();
        }
    }

    private void releaseTableLock() throws IOException {
        try {
            innodbConnection.execute("ROLLBACK TO SAVEPOINT before_table");
        } catch (EngineException e) {
            close();
            throw new IOException("the engine ended the consistent read", e);
        }
    }

    private synchronized void setActiveScan(@Nullable ActiveScan current) {
        activeScan = current;
    }

    @Override
    public synchronized void yieldToWaiters() {
        ActiveScan current = activeScan;
        if (current == null || System.nanoTime() - current.sinceNanos() < MIN_SCAN_TIME_BEFORE_YIELD.toNanos()) {
            return;
        }
        try (AdminSession session = AdminSession.open(access.administration(), LEASE)) {
            if (session.row("SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'")
                    .isPresent()) {
                session.execute("KILL QUERY " + current.connectionId());
                activeScan = null;
            }
        }
    }

    private static String queryValue(BulkConnection connection, String sql) throws IOException {
        return String.valueOf(connection.rows(sql).get(0).get(0));
    }

    @Override
    public void close() {
        innodbConnection.close();
        auxiliaryConnection.close();
    }
}
