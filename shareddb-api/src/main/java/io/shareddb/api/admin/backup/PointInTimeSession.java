package io.shareddb.api.admin.backup;

import io.shareddb.engine.sql.SqlSession;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicBoolean;

/** A session on a point-in-time instance. Its lease keeps the instance running until the session is closed. */
record PointInTimeSession(SqlSession session, Origin origin, PointInTimeCache.Lease lease, AtomicBoolean closed)
        implements SqlSession {
    @Override
    public Connection connection() {
        return session.connection();
    }

    @Override
    public void cancel() {
        session.cancel();
    }

    @Override
    public boolean isExpired() {
        return session.isExpired();
    }

    @Override
    public void abort() {
        session.abort();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try (lease) {
                session.close();
            }
        }
    }
}
