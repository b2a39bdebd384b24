package io.shareddb.cluster.role;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's work on its replica set during one term: the engine's election, the changes of members, and the capture
 * that captures committed changes for point-in-time restores. Thread-safe. All methods but {@link #close} block.
 */
final class ReplicaSetTerm implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSetTerm.class);

    /** A node that is still in the log's membership after this time returns to the replica set. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(15);

    private final RoleContext context;
    private final ReplicaSetEngine engine;
    private final long term;
    private final Map<NodeId, Long> leavingSinceNanos = new HashMap<>(); // Guarded by this.
    private @Nullable Members configured; // Guarded by this.
    private final AtomicReference<@Nullable CaptureSession> capture = new AtomicReference<>();
    private volatile boolean capturing;
    private volatile boolean closed;

    ReplicaSetTerm(RoleContext context, ReplicaSetEngine engine, long term) {
        this.context = context;
        this.engine = engine;
        this.term = term;
    }

    /** Makes the engine the primary. The first epoch in the log marks the replica set as initialized. */
    void open(Duration electionTimeout) {
        engine.stepUp(electionTimeout);
        if (context.history().committed().epoch() == 0) {
            engine.initialize();
        }
        context.dependencies().clients().beforeWrites(context.dependencies().engine());
        startCapture();
    }

    /** Restarts a failed capture, and makes the replica set's members equal to the log's. */
    synchronized void maintain() {
        if (!capturing && !closed) {
            startCapture();
        }
        reconfigure();
    }

    /**
     * Takes a node out of the replica set before the log removes it. In the opposite order, the node would stop its
     * engine while the replica set may still need that engine's vote.
     */
    synchronized void remove(NodeId node) {
        Members members = context.dependencies().log().state().committedMembers();
        if (leavingSinceNanos.keySet().stream().anyMatch(other -> !other.equals(node) && members.contains(other))) {
            throw new EngineException("another node is being removed"); // Each removal was checked alone.
        }
        leavingSinceNanos.put(node, context.nanoTime());
        try {
            reconfigure();
        } catch (RuntimeException e) {
            leavingSinceNanos.remove(node);
            throw e;
        }
    }

    private void reconfigure() {
        leavingSinceNanos.values().removeIf(since -> context.millisSince(since) > REMOVAL_TIMEOUT.toMillis());
        Members members = context.dependencies().log().state().committedMembers();
        Members wanted = new Members(members.index(), staying(members.all()), staying(members.voters()));
        if (!wanted.equals(configured)) {
            configured = null;
            await(context.dependencies().log().readBarrier()); // A deposed leader may have an outdated membership.
            configured = engine.reconfigure(wanted) ? wanted : null;
        }
    }

    private List<NodeId> staying(List<NodeId> nodes) {
        return nodes.stream()
                .filter(node -> !leavingSinceNanos.containsKey(node))
                .toList();
    }

    private void startCapture() {
        closeCapture();
        capturing = true;
        try {
            CaptureSession session = context.dependencies().captureFactory().connect(term, failure -> {
                log.info("{} stopped capturing changes: {}", context.selfId(), FailureText.of(failure));
                capturing = false;
            });
            capture.set(session);
            if (closed) {
                throw new EngineException("this node is no longer the leader");
            }
            await(session.openEpoch());
        } catch (RuntimeException e) {
            capturing = false;
            closeCapture();
            throw e;
        }
    }

    private void await(CompletionStage<?> stage) {
        stage.toCompletableFuture()
                .copy()
                .orTimeout(context.settings().openTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void closeCapture() {
        CaptureSession session = capture.getAndSet(null);
        if (session != null) {
            session.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        closeCapture();
    }
}
