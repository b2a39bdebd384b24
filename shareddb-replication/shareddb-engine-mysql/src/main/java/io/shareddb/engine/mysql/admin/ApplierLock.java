package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import java.time.Duration;

/**
 * A lock that is held while the applier is paused temporarily, so that other components leave the applier alone. It is
 * a named lock in the engine ({@code GET_LOCK}), so closing the session also releases it.
 */
public final class ApplierLock {
    private static final String NAME = "'shareddb.applier'";

    private ApplierLock() {}

    /**
     * Acquires the lock, waiting if necessary.
     *
     * @param timeout the maximum wait, truncated to whole seconds
     * @throws EngineException if another session holds the lock for longer than that
     */
    public static void acquire(AdminSession session, Duration timeout) {
        if (!"1".equals(session.value("SELECT GET_LOCK(" + NAME + ", " + timeout.toSeconds() + ")"))) {
            throw new EngineException("the engine's applier is paused for a copy, or is restarting (try again later)");
        }
    }

    public static void release(AdminSession session) {
        session.execute("DO RELEASE_LOCK(" + NAME + ")");
    }

    /** Returns whether a session holds the lock. If so, a stopped applier is only paused and will be restarted. */
    public static boolean isHeld(AdminSession session) {
        return "0".equals(session.value("SELECT IS_FREE_LOCK(" + NAME + ")"));
    }
}
