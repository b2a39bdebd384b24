package io.shareddb.proxy.mysql.state;

import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.sql.StateKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one session: at most one to the leader and one for local reads. Event loop only, except for
 * {@link #engineId}.
 */
public final class SessionConnections {
    private @Nullable Backend writer;
    private @Nullable Backend counting;
    private @Nullable Backend reader;
    private volatile long engineId;

    /** Returns the connection to the leader, if it is open. */
    public Optional<Backend> writer() {
        return Optional.ofNullable(writer);
    }

    /** Returns the connection with the given role, or null if it is not open. */
    @Nullable
    public Backend get(ConnectionRole role) {
        return role == ConnectionRole.WRITER ? writer : reader;
    }

    public boolean contains(Backend backend) {
        return writer == backend || reader == backend;
    }

    /**
     * Returns the id of the connection to the local engine while this node is the leader, or 0 if there is none. Any
     * thread may call this method.
     */
    public long engineId() {
        return engineId;
    }

    public void add(Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER) {
            writer = backend;
            engineId = backend.route().local() ? backend.threadId() : 0;
        } else {
            reader = backend;
        }
    }

    /** Removes {@code backend} from this session. The caller is responsible for closing it. */
    public void remove(Backend backend) {
        if (writer == backend) {
            writer = null;
            engineId = 0;
        } else if (reader == backend) {
            reader = null;
        }
    }

    public List<Backend> all() {
        List<Backend> open = new ArrayList<>(2);
        if (writer != null) {
            open.add(writer);
        }
        if (reader != null) {
            open.add(reader);
        }
        return open;
    }

    /** Returns whether every open connection can accept more data. */
    public boolean areWritable() {
        return isWritable(writer) && isWritable(reader);
    }

    private static boolean isWritable(@Nullable Backend backend) {
        return backend == null || backend.channel().isWritable();
    }

    /** Records that no connection but {@code holder} has the session's diagnostic value {@code kind}. */
    public void forget(StateKind kind, @Nullable Backend holder) {
        if (writer != null && writer != holder) {
            writer.diagnostics().remove(kind);
        }
        if (reader != null && reader != holder) {
            reader.diagnostics().remove(kind);
        }
    }

    public void closeAll() {
        for (Backend backend : all()) {
            remove(backend);
            backend.close();
        }
    }

    /** Releases all connections to the pool, where other sessions may reuse them. */
    public void releaseAllTo(BackendPool pool, SessionSettings settings, boolean mayHoldLocks) {
        if (writer != null && settings.waitTimeout().isPresent()) {
            writer.lastDefaults(null); // The leader may close it at any time, so no write may travel with its reset.
        }
        for (Backend backend : all()) {
            remove(backend);
            pool.release(backend, mayHoldLocks);
        }
    }

    /** Closes the reader connection if the node's role no longer allows local reads. A busy connection stays open. */
    public void closeStaleReader(RoleView view) {
        Backend local = reader;
        if (local != null && !local.isBusy() && (view.writable() ? local != counting : !view.readable())) {
            reader = null;
            local.close();
        }
    }

    /** Returns the open backend that has just run {@code SQL_CALC_FOUND_ROWS}, whose count the client will ask for. */
    public @Nullable Backend counting() {
        return counting != null && contains(counting) ? counting : null;
    }

    public void counting(@Nullable Backend backend) {
        counting = backend;
    }

    /** Returns the writer connection if it points to a former leader. */
    public Optional<Backend> staleWriter(RoleView view) {
        return writer().filter(open -> !isCurrent(open.route(), view));
    }

    /** Returns whether a writer connection with this route is still valid in the node's current role. */
    public static boolean isCurrent(Backend.Route route, RoleView view) {
        if (route.local()) {
            return view.writable() && view.epoch() == route.epoch();
        }
        return !view.writable() && (view.leader().isEmpty() || view.leader().equals(route.leader()));
    }
}
