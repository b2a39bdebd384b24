package io.shareddb.proxy.postgresql.session;

import io.shareddb.proxy.continuity.Journal;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.stats.Obstacle;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the batches of the session's journal on a new backend, until an answer differs. The client receives none of the
 * answers. Event loop only.
 */
final class Replay {
    /**
     * Returns the name of an {@link Obstacle}, or no row. The proxy cannot tell which statements reach beyond the
     * database or read an unlogged table, so it looks for the means to do so. A sequence skips values in a failover. A
     * replay would restart the timeouts, and the transaction's age is the bound for its idle time.
     */
    private static final String FIND_OBSTACLE = """
            SELECT 'EFFECTS_MAY_ESCAPE' WHERE EXISTS (SELECT FROM pg_catalog.pg_foreign_server)
                OR EXISTS (SELECT FROM pg_catalog.pg_extension WHERE extname = ANY ('{dblink,http}'))
                OR EXISTS (SELECT FROM pg_catalog.pg_language WHERE lanispl AND NOT lanpltrusted)
            UNION ALL SELECT 'STATE_LOST' FROM pg_catalog.pg_class WHERE relpersistence = 'u' OR (relkind = 'S' AND
                oid = ANY (SELECT relation FROM pg_catalog.pg_lock_status() WHERE pid = pg_catalog.pg_backend_pid()))
            UNION ALL SELECT 'NOT_REPEATABLE' FROM pg_catalog.pg_show_all_settings() WHERE NOT setting = '0' AND CASE
                WHEN name = 'idle_in_transaction_session_timeout' THEN setting::integer OPERATOR(pg_catalog.<=) %s
                ELSE name = 'transaction_timeout' END
            LIMIT 1""".replace(" = ", " OPERATOR(pg_catalog.=) ");

    private final Session session;
    private final Batch interrupted;
    private final Backend backend;
    private final StatementRecorder recorder;
    private final Iterator<Journal.Entry<Batch.Kept>> remaining;
    private final Runnable restorePrepared;
    private final Future<?> timer;
    private @Nullable Obstacle obstacle = Obstacle.SAME_LEADER;
    private Effects unchecked = Effects.NONE;
    private @Nullable Attempt attempt;
    private @Nullable ByteBuffer expected;

    /** Starts the replay on an idle backend. The session waits for the backend's query before it advances. */
    Replay(Session session, Batch interrupted, Backend backend) {
        this.session = session;
        this.interrupted = interrupted;
        this.backend = backend;
        this.recorder = new StatementRecorder(session);
        this.remaining = session.journal().entries().iterator();
        this.restorePrepared = session.state().rewindPrepared();
        this.timer = session.loop()
                .schedule(
                        () -> {
                            backend.link().close();
                            session.pump().run();
                        },
                        session.timeouts().leaderWait().toNanos(),
                        TimeUnit.NANOSECONDS);
        if (session.hasLeaderChanged(backend)) {
            findObstacle();
        }
    }

    private void findObstacle() {
        long ageNanos = session.state().inTransaction()
                ? System.nanoTime() - session.state().transactionStartNanos()
                : 0;
        unchecked = Effects.NONE;
        obstacle = Obstacle.SECOND_FAILURE;
        backend.query(
                FIND_OBSTACLE.formatted(TimeUnit.NANOSECONDS.toMillis(ageNanos)),
                result -> result.ifPresent(rows -> obstacle =
                        rows.isEmpty() ? null : Obstacle.valueOf(rows.get(0).get(0))));
    }

    /** Returns the attempt that the backend is executing, or null. */
    @Nullable
    Attempt running() {
        return attempt;
    }

    /** Returns the reason why the finished replay has failed, or null. After a failure, the caller must roll back. */
    @Nullable
    Obstacle obstacle() {
        return obstacle;
    }

    /** Does all work that is possible without waiting, and returns whether the replay has finished. */
    boolean advance() {
        while (obstacle == null && (attempt != null || remaining.hasNext())) {
            Attempt current = attempt == null ? startNext() : attempt;
            Attempt.Outcome outcome = current.advance();
            if (outcome == Attempt.Outcome.RUNNING) {
                return false;
            }
            attempt = null;
            unchecked = unchecked.with(current.effects());
            current.guard().onAbandoned();
            current.finish();
            recorder.onBatchEnded(0);
            if (outcome == Attempt.Outcome.LOST) {
                obstacle = Obstacle.SECOND_FAILURE;
            } else if (!current.answer().digest(backend.status()).finish().equals(expected)) {
                obstacle = Obstacle.ANSWER_DIFFERS;
            }
        }
        if (obstacle == null && unchecked.hasAny(Effects.SNAPSHOT_TAKEN)) {
            findObstacle(); // The transaction now has its locks and its local settings.
            session.pump().runLater(); // The backend may already be closed.
            return false;
        }
        timer.cancel(false);
        if (obstacle == null && !backend.link().isOpen()) {
            obstacle = Obstacle.SECOND_FAILURE; // The backend was lost together with its last answer.
        }
        if (obstacle != null) {
            restorePrepared.run();
        }
        return true;
    }

    private Attempt startNext() {
        Journal.Entry<Batch.Kept> entry = remaining.next();
        expected = entry.digest();
        recorder.onAttempt(backend);
        Answer answer = new Answer(session.client(), Answer.Mode.DISCARD, true);
        attempt = new Attempt(session, interrupted.replayOf(entry.request()), backend, null, recorder, answer);
        return attempt;
    }
}
