package io.shareddb.cluster.policy;

import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.Role;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.NodeId;
import java.util.Optional;

/** Provides snapshots of this node's engine, unless its role forbids them. Thread-safe. */
public final class SnapshotDonor {
    private final NodeId localId;
    private final Role role;
    private final Optional<EngineProcess> engine;

    /**
     * Creates a donor.
     *
     * @param engine empty for a witness
     */
    public SnapshotDonor(NodeId localId, Role role, Optional<EngineProcess> engine) {
        this.localId = localId;
        this.role = role;
        this.engine = engine;
    }

    /**
     * Returns a source for a snapshot of the engine, or empty if the engine is not readable or does not support the
     * format. The snapshot is aborted if this node is becoming the leader, because the applier might have to wait for
     * the snapshot.
     */
    public Optional<SnapshotSource> snapshot(SnapshotFormat format) {
        return engine.filter(running -> role.view().readable())
                .flatMap(running -> snapshotSource(running, format))
                .map(source -> (out, progress) -> source.writeTo(out, done -> {
                    if (isBecomingLeader()) {
                        throw new EngineException(localId + " cannot provide a copy while it is becoming the leader");
                    }
                    if (role instanceof NodeRole nodeRole
                            && !nodeRole.unconfirmedTables().isEmpty()) {
                        throw new EngineException(localId + " cannot provide a copy while its data is unconfirmed");
                    }
                    progress.accept(done);
                }));
    }

    private static Optional<SnapshotSource> snapshotSource(EngineProcess running, SnapshotFormat format) {
        return switch (format) {
            case ROWS ->
                running.administer() instanceof RelayEngine rows
                        ? Optional.of(rows.snapshotSource())
                        : Optional.empty();
            case FILES -> running.data().flatMap(DataDirectory::fileSnapshots).map(FileSnapshots::source);
        };
    }

    /** Returns the engine if it is readable and a snapshot of it would not delay a promotion. */
    public Optional<EngineProcess> snapshotEngine() {
        return engine.filter(running -> role.view().readable() && !isBecomingLeader());
    }

    private boolean isBecomingLeader() {
        RoleView view = role.view();
        return view.leader().filter(localId::equals).isPresent() && !view.writable();
    }
}
