package io.shareddb.engine.mysql.check;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.SqlEngine;
import io.shareddb.engine.mysql.check.Fingerprint.Checksum;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.RowSink;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.log.archive.TransactionArchive;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One consistent read of an engine. All methods block. Confined to one thread, except for {@link #yieldToWaiters} and
 * {@link #close}.
 *
 * <p>That thread reads the log and must therefore never be interrupted. Close the view to stop it.
 */
public final class ReadView implements AutoCloseable {
    /** The maximum time for which a follower's engine stays paused if the leader does not respond. */
    public static final Duration LEASE = Duration.ofSeconds(3);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration YIELD_AFTER = Duration.ofSeconds(1);
    private static final int QUERY_INTERRUPTED = 1317;

    /** The storage engines whose rows are compared. All others store their rows elsewhere or lose them at a restart. */
    private static final Set<String> PERSISTENT_ENGINES = Set.of("innodb", "myisam", "aria", "csv", "archive");

    private final SqlEngine engine;
    private final EngineAccess access;
    private final BulkConnection innodbConnection; // Reads only InnoDB tables, which savepoints require.
    private final BulkConnection auxiliaryConnection;
    private final ObjectCatalog catalog;
    private @Nullable ActiveScan activeScan; // Guarded by this, so that a KILL never hits the next statement.

    private record ActiveScan(String connectionId, long sinceNanos) {}

    /** Connects to the engine without starting the read. */
    public ReadView(MySqlFlavor flavor, EngineAccess access) throws IOException {
        this.access = access;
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
    public String prepare() throws IOException {
        for (BulkConnection connection : List.of(innodbConnection, auxiliaryConnection)) {
            connection.execute("SET SESSION autocommit=1, lock_wait_timeout=5, wait_timeout=86400, sql_big_selects=1,"
                    + " sql_select_limit=18446744073709551615");
        }
        return queryValue(auxiliaryConnection, "SELECT SUBSTRING_INDEX(VERSION(), '.', 2)");
    }

    /** Starts the read on the leader, at {@code minSeq} or later. Returns the sequence number that the read sees. */
    public long beginOnLeader(TransactionArchive archive, long minSeq) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        do {
            Optional<Long> seq = engine.beginRead(
                            innodbConnection, () -> archive.committed().position())
                    .map(archive::resolve)
                    .filter(resolved -> !resolved.diverged() && resolved.nextSeq() > minSeq)
                    .map(place -> place.nextSeq() - 1);
            if (seq.isPresent()) {
                return seq.get();
            }
            TimeUnit.MILLISECONDS.sleep(1);
        } while (System.nanoTime() - startNanos < LEASE.toNanos());
        throw new EngineException("cannot start a read at a known sequence number within " + LEASE.toSeconds() + " s");
    }

    /**
     * Starts the read on a follower at exactly {@code seq}, and then opens {@code gate}. The gate must have been paused
     * before that sequence number.
     */
    public void beginOnFollower(TransactionArchive archive, RelayGate gate, long seq)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try {
            do {
                advance(gate, seq);
                if (System.nanoTime() - startNanos > CATCH_UP_TIMEOUT.toNanos()) {
                    throw new EngineException(
                            "the engine did not reach seq " + seq + " in " + CATCH_UP_TIMEOUT.toSeconds() + " s");
                }
                TimeUnit.MILLISECONDS.sleep(1);
            } while (archive.committed().seq() < seq || !engine.awaitApplied(archive.positionAt(seq), POLL_INTERVAL));
            innodbConnection.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            advance(gate, seq); // Proves that no later transaction has passed the gate.
        } finally {
            gate.open();
        }
    }

    private static void advance(RelayGate gate, long seq) {
        if (!gate.advance(seq, LEASE)) {
            throw new EngineException("the engine could not be paused at seq " + seq);
        }
    }

    /** Lists the objects to compare. Accounts are omitted on an external engine, which may have local accounts. */
    public List<DatabaseObject> objects() throws IOException {
        return catalog.list(access.managed());
    }

    /**
     * Computes the fingerprint of {@code object}. An engine error is reported in the result instead of being thrown.
     */
    public Fingerprint fingerprint(DatabaseObject object, boolean withRows) throws IOException {
        try {
            String definition = catalog.definitionHash(object);
            if (!withRows) {
                return new Fingerprint(definition, Checksum.EMPTY, true, "");
            }
            String storage = catalog.storageEngine(object);
            Checksum content = PERSISTENT_ENGINES.contains(storage)
                    ? checksums(object, Buckets.ALL, 0).getOrDefault(0L, Checksum.EMPTY)
                    : Checksum.EMPTY;
            return new Fingerprint(definition, content, storage.equals("innodb"), "");
        } catch (EngineException e) {
            if (!(e.getCause() instanceof SQLException cause)) {
                throw e;
            }
            String error = cause.getErrorCode() == QUERY_INTERRUPTED
                    ? "the read was aborted because it blocked a statement that needed the table"
                    : "error " + cause.getErrorCode() + ": " + cause.getMessage();
            return new Fingerprint("", Checksum.EMPTY, false, error);
        }
    }

    /**
     * Returns the checksums of {@code buckets}, grouped into buckets by hash prefixes of length {@code bits}. Scans the
     * entire table.
     */
    public Map<Long, Checksum> checksums(DatabaseObject table, Buckets buckets, int bits) throws IOException {
        ObjectCatalog.ScanQuery scan = catalog.scanQuery(table);
        Map<Long, Checksum> sums = new HashMap<>();
        scanTable(table, scan, new RowHasher(scan.keyColumns(), (keyHash, rowHash) -> {
            if (buckets.contains(keyHash)) {
                sums.merge(Buckets.prefix(keyHash, bits), new Checksum(1, rowHash), Checksum::plus);
            }
        }));
        return sums;
    }

    /** Returns the rows of {@code buckets} by key hash. The subset must be small. Scans the entire table. */
    public Map<Long, RowSample> samples(DatabaseObject table, Buckets buckets) throws IOException {
        ObjectCatalog.ScanQuery scan = catalog.scanQuery(table);
        RowSampler sampler = new RowSampler(scan, buckets);
        scanTable(table, scan, sampler);
        return sampler.samples();
    }

    private void scanTable(DatabaseObject table, ObjectCatalog.ScanQuery scan, RowSink sink) throws IOException {
        BulkConnection connection =
                catalog.storageEngine(table).equals("innodb") ? innodbConnection : auxiliaryConnection;
        innodbConnection.execute("SAVEPOINT before_table");
        setActiveScan(new ActiveScan(queryValue(connection, "SELECT CONNECTION_ID()"), System.nanoTime()));
        try {
            connection.read(scan.sql(), sink);
        } finally {
            setActiveScan(null);
            releaseTable();
        }
    }

    private void releaseTable() throws IOException {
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

    /**
     * Aborts a long table scan if any statement waits for a table. Otherwise, DDL would wait for the scan, and all
     * clients of the table would queue behind the DDL.
     */
    public synchronized void yieldToWaiters() {
        ActiveScan current = activeScan;
        if (current == null || System.nanoTime() - current.sinceNanos() < YIELD_AFTER.toNanos()) {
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
