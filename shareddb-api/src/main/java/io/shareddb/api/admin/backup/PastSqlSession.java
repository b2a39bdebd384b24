package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.query.SqlSession;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicBoolean;

/** A session on a point-in-time instance. Its lease keeps the instance running until the session is closed. */
record PastSqlSession(SqlSession session, Origin origin, PastStateCache.Lease lease, AtomicBoolean closed)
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
    public void abandon() {
        session.abandon();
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
