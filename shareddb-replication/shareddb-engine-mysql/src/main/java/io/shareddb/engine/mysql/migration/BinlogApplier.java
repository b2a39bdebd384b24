package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.spi.LiveImport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies the source's binlog to the cluster, many transactions at a time. Row events go to the engine's own applier in
 * {@code BINLOG} statements, so they fire no triggers. Accounts and scheduled events are skipped, because the import
 * copies them at its end. An instance is unusable after a failure. Not thread-safe.
 */
final class BinlogApplier implements BinlogScript.Listener, AutoCloseable {
    private static final int MAX_BATCH_BYTES = 512 << 10;
    private static final Duration COMMIT_INTERVAL = Duration.ofMillis(200);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

    /** The events that belong to no transaction. */
    private static final Pattern STANDALONE =
            Pattern.compile("Start: |Rotate |Stop|Gtid list|Binlog checkpoint|Previous-GTIDs");

    private static final Pattern SETTING =
            Pattern.compile("(?s)(?:/\\*M?!\\d+ )?(?:SET (?:@@(?i:session)\\.)?(\\w+) ?=|(use) `|/\\*!\\\\C ).*");
    private static final Pattern SOURCE_SETTING =
            Pattern.compile("(?i)gtid_.*|server_id|pseudo_.*|skip_.*|original_.*|immediate_.*|C");
    private static final Pattern SAVEPOINT = Pattern.compile("(?i)SAVEPOINT |ROLLBACK TO ");
    private static final String COMMENTS = "(?:\\s++|/\\*M?!\\d*+|/\\*.*?\\*/|(?:#|-- )[^\\n]*+)*+";
    private static final String PREFIX = "(?is)" + COMMENTS + "(?:SET\\s+STATEMENT\\s.*?\\sFOR\\b" + COMMENTS + ")?+";
    private static final Pattern SKIPPED = Pattern.compile(PREFIX + "(?:GRANT|REVOKE|SET|FLUSH|ANALYZE|OPTIMIZE|REPAIR"
            + "|(?:INSERT INTO|DELETE FROM|UPDATE) mysql\\.rds_\\w+|(?:CREATE|ALTER|DROP|RENAME)\\s+"
            + "(?:OR\\s+REPLACE\\s+)?(?:DEFINER\\s*=\\s*\\S+\\s+)?(?:USER|ROLE|EVENT|TEMPORARY))\\b");
    private static final Pattern DDL = Pattern.compile(PREFIX + "(?:CREATE|ALTER|DROP|RENAME|TRUNCATE)\\b");

    /** The statements with which a program ends an incomplete transaction before it exits. */
    private static final Pattern FAREWELL = Pattern.compile("ROLLBACK /\\* ?added by ");

    private final Source source;
    private final Target target;
    private final Consumer<String> progress;
    private final Process program;
    private final BinlogScript script;
    private final Map<String, String> context = new LinkedHashMap<>(); // The settings of the next schema change.
    private final Spool rows;
    private Target.State committed;
    private Target.State reached; // The end of the last whole transaction that has been read.
    private Position eventEnd;
    private boolean inTransaction;
    private boolean expectsFormat;
    private boolean mapsSystemTable;
    private long commitNanos = System.nanoTime();
    private long reportNanos = System.nanoTime() - REPORT_INTERVAL.toNanos();
    private long outputNanos = System.nanoTime();

    /** A condition that is checked between two transactions. */
    interface Goal {
        boolean isReached(Position position) throws IOException;
    }

    BinlogApplier(Source source, Target target, Target.State state, LiveImport.Options options) throws IOException {
        this.source = source;
        this.target = target;
        this.progress = options.progress();
        this.rows = new Spool(options.directory());
        this.committed = state;
        this.reached = state;
        this.eventEnd = state.position();
        this.program = source.readBinlog(state.position());
        this.script = new BinlogScript(program.getInputStream(), state.position(), this);
    }

    /** Applies and commits changes until {@code goal} holds, and reports the lag meanwhile. */
    void applyUntil(Goal goal) throws IOException, InterruptedException {
        while (!isBetweenStatements() || !goal.isReached(reached.position())) {
            boolean alive = program.isAlive();
            boolean busy = script.advance();
            long nowNanos = System.nanoTime();
            outputNanos = busy ? nowNanos : outputNanos;
            if (isBetweenStatements() && nowNanos - commitNanos > COMMIT_INTERVAL.toNanos()) {
                commit();
            }
            if (nowNanos - reportNanos > REPORT_INTERVAL.toNanos()) {
                report(nowNanos);
            }
            if (!busy && !alive) {
                source.bytesAfter(reached.position());
                throw source.failureOf("binlog");
            } else if (!busy) {
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
        commit();
    }

    private boolean isBetweenStatements() {
        return !inTransaction && !script.isInEventData();
    }

    private void report(long nowNanos) throws IOException {
        reportNanos = nowNanos;
        long lag = source.bytesAfter(reached.position());
        progress.accept(String.format(
                Locale.ROOT, "Following the source at %s. Lag: %,d bytes of binlog.", reached.position(), lag));
        if (lag == 0) {
            outputNanos = nowNanos;
        } else if (nowNanos - outputNanos > SILENCE_TIMEOUT.toNanos()) {
            throw new IOException("the source has stopped sending its binlog");
        }
        if (isBetweenStatements() && reached.equals(committed) && target.read().isEmpty()) {
            throw new Target.TakenOverException();
        }
    }

    private void commit() throws IOException {
        if (!reached.equals(committed)) {
            sendRows();
            target.commit(reached);
            committed = reached;
        }
        commitNanos = System.nanoTime();
    }

    /** Sends the format description, which MySQL accepts only outside a transaction. */
    private void sendFormat() throws IOException {
        rows.write("'");
        target.execute(rows);
        rows.clear();
        if (!source.isMariaDb()) {
            target.execute("SET gtid_next = 'AUTOMATIC'"); // The engine would otherwise expect the source's GTID.
        }
    }

    private void sendRows() throws IOException {
        if (rows.size() > 0) {
            rows.write("'");
            target.begin();
            target.execute(rows);
            rows.clear();
        }
    }

    @Override
    public void onEvent(String description, Position end) throws IOException {
        eventEnd = end;
        expectsFormat = description.startsWith("Start: ");
        if (expectsFormat) {
            commit();
        }
        mapsSystemTable |= description.startsWith("Table_map: `mysql`.");
        if (!inTransaction && STANDALONE.matcher(description).lookingAt()) {
            reached = reached.at(end, reached.ddl());
        }
    }

    @Override
    public void onStatement(String sql) throws IOException {
        Matcher setting = SETTING.matcher(sql);
        if (FAREWELL.matcher(sql).lookingAt()) {
            throw new IOException("the source has ended the binlog stream");
        } else if (setting.matches()) {
            String name = Stream.of(setting.group(1), setting.group(2))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("C");
            if (!SOURCE_SETTING.matcher(name).matches()) {
                context.put(name, sql.replace(", @@session.autocommit=1", ""));
            }
        } else if (sql.equals("BEGIN") || sql.startsWith("BEGIN /*") || sql.equals("START TRANSACTION")) {
            inTransaction = true;
        } else if (sql.equals("COMMIT")) {
            inTransaction = false;
            reached = reached.at(eventEnd, Target.Ddl.NOT_SENT);
        } else if (SAVEPOINT.matcher(sql).lookingAt()) {
            sendRows();
            target.begin();
            target.execute(sql.getBytes(StandardCharsets.ISO_8859_1));
        } else if (!expectsFormat) { // The first event of a file has a ROLLBACK.
            onQuery(sql);
        }
    }

    @Override
    public void onEventData(String base64, boolean last) throws IOException {
        if (!mapsSystemTable) {
            rows.write((rows.size() == 0 ? StatementPolicy.IMPORTED_ROWS : "") + base64 + "\n");
        }
        if (last && expectsFormat) {
            sendFormat();
        } else if (last && rows.size() > MAX_BATCH_BYTES) {
            sendRows();
        }
        mapsSystemTable &= !last;
    }

    private void onQuery(String sql) throws IOException {
        if (!SKIPPED.matcher(sql).lookingAt()) {
            if (!DDL.matcher(sql).lookingAt()) {
                throw new EngineException("the binlog before " + eventEnd + " has a statement instead of rows: "
                        + abbreviate(sql) + ". Use binlog_format=ROW in all sessions, avoid XA, and start over");
            }
            applyDdl(inTransaction ? sql.replaceFirst(" START TRANSACTION$", "") : sql);
        }
        if (!inTransaction) {
            reached = reached.at(eventEnd, Target.Ddl.NOT_SENT);
        }
    }

    private void applyDdl(String sql) throws IOException {
        if (reached.ddl() == Target.Ddl.UNKNOWN) {
            throw new EngineException(
                    "a connection was lost during this schema change, so its outcome is unknown: " + abbreviate(sql)
                            + ". Look at the cluster's schema, and repeat the command"
                            + " with --ddl-applied=true or --ddl-applied=false");
        }
        if (reached.ddl() == Target.Ddl.NOT_SENT) {
            reached = reached.at(reached.position(), Target.Ddl.UNKNOWN);
            commit();
            try {
                for (String setting : context.values()) {
                    applySetting(setting);
                }
                target.execute(sql.getBytes(StandardCharsets.ISO_8859_1));
            } catch (EngineException refusal) {
                target.commit(reached.at(reached.position(), Target.Ddl.NOT_SENT));
                throw refusal;
            }
            target.execute("SET timestamp=DEFAULT, sql_mode='', NAMES utf8mb4");
            reached = reached.at(reached.position(), Target.Ddl.APPLIED);
            commit();
        }
    }

    private void applySetting(String setting) throws IOException {
        try {
            target.execute(setting.getBytes(StandardCharsets.ISO_8859_1));
        } catch (EngineException e) {
            if (!setting.startsWith("use ")) { // The default database may have been dropped.
                throw e;
            }
        }
    }

    private static String abbreviate(String sql) {
        return sql.substring(0, Math.min(sql.length(), 200));
    }

    @Override
    public void close() throws IOException {
        program.destroyForcibly();
        rows.close();
    }
}
