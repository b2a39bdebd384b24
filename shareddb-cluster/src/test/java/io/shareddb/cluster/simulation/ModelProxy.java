package io.shareddb.cluster.simulation;

import io.shareddb.cluster.role.NodeRole;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.position.Gtid;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A simulated proxy on the leader, together with its clients. A session executes a write, may idle inside its
 * transaction, and commits.
 *
 * <p>Results follow the real proxy's rule: an OK is forwarded once its GTID is committed in the log. If the epoch ends
 * first, the log determines the outcome.
 */
final class ModelProxy implements Clients {
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final int LOOKS = 250;

    private enum Phase {
        EXECUTING,
        IN_TRANSACTION,
        COMMITTING,
        HELD,
        OVER
    }

    /** One write of a session. */
    private static final class Write {
        final List<String> keys;
        final boolean transaction;
        long epoch;
        Phase phase = Phase.EXECUTING;

        Write(List<String> keys, boolean transaction) {
            this.keys = keys;
            this.transaction = transaction;
        }
    }

    private final NodeId node;
    private final ModelEngine engine;
    private final LogArchive archive;
    private final Ledger ledger;
    private final Life life;
    private final Random random;
    private final Set<Write> open = new LinkedHashSet<>();
    private @Nullable NodeRole role;
    private boolean writable;
    private int writers;

    ModelProxy(NodeId node, ModelEngine engine, LogArchive archive, Ledger ledger, Life life, Random random) {
        this.node = node;
        this.engine = engine;
        this.archive = archive;
        this.ledger = ledger;
        this.life = life;
        this.random = random;
    }

    void serve(NodeRole served) {
        role = served;
        served.addListener(this::onRole);
    }

    /**
     * Starts a write by a client of this node. Returns false, without any effect, if the node does not accept writes
     * now.
     */
    boolean write(List<String> keys) {
        NodeRole now = role;
        if (now == null || !now.view().writable() || now.view().switching()) {
            return false;
        }
        boolean slow = keys.size() > 1;
        Write write = new Write(keys, random.nextInt(3) == 0);
        write.epoch = now.view().epoch();
        open.add(write);
        writers++;
        life.after(Life.micros(50 + random.nextInt(slow ? 100_000 : 2_000)), () -> executed(write));
        return true;
    }

    private void executed(Write write) {
        if (write.phase != Phase.EXECUTING) {
            return;
        }
        if (write.transaction) {
            write.phase = Phase.IN_TRANSACTION;
            life.after(Duration.ofMillis(random.nextInt(random.nextInt(10) == 0 ? 400 : 10)), () -> commit(write));
        } else {
            commit(write);
        }
    }

    private void commit(Write write) {
        if (write.phase == Phase.OVER) {
            return;
        }
        write.phase = Phase.COMMITTING;
        engine.commit(write.keys, result -> answered(write, result));
    }

    /** Handles the engine's response. The session may have been abandoned in the meantime. */
    private void answered(Write write, ModelEngine.Result result) {
        if (write.phase == Phase.OVER || life.isOver()) {
            return;
        }
        if (result instanceof ModelEngine.Result.Refused) {
            end(write);
            ledger.rolledBack(write.keys);
        } else if (result instanceof ModelEngine.Result.Lost) {
            end(write);
            ledger.unknown();
        } else if (result instanceof ModelEngine.Result.Done done) {
            write.phase = Phase.HELD;
            life.after(Life.micros(20), () -> gate(write, done.gtid()));
        }
    }

    private void gate(Write write, Gtid gtid) {
        if (archive.isCommitted(gtid)) {
            acknowledge(write, gtid);
            return;
        }
        archive.whenCommitted(gtid)
                .thenAccept(committed -> life.after(Life.micros(20), () -> {
                    if (committed) {
                        acknowledge(write, gtid);
                    } else {
                        resolve(write, gtid, LOOKS);
                    }
                }));
    }

    private void resolve(Write write, Gtid gtid, int looks) {
        long reached = decidingEpoch(); // Read the epoch first, so that "not committed" below is final.
        if (archive.isCommitted(gtid)) {
            acknowledge(write, gtid);
        } else if (reached > write.epoch) {
            end(write);
            ledger.rolledBack(write.keys);
        } else if (looks == 0) {
            end(write);
            ledger.unknown();
        } else {
            life.after(LOOK, () -> resolve(write, gtid, looks - 1));
        }
    }

    private long decidingEpoch() {
        NodeRole now = role;
        return now == null ? 0 : now.view().decidingEpoch(node, archive);
    }

    private void acknowledge(Write write, Gtid gtid) {
        if (write.phase != Phase.OVER) {
            end(write);
            ledger.acknowledged(node, write.epoch, gtid.text(), write.keys);
        }
    }

    private void end(Write write) {
        write.phase = Phase.OVER;
        open.remove(write);
    }

    /** Abandons the engine connections and their uncommitted writes when the node stops being writable. */
    private void onRole(RoleView view) {
        boolean fenced = writable && !view.writable();
        writable = view.writable();
        if (!fenced) {
            return;
        }
        for (Write write : List.copyOf(open)) {
            if (write.phase != Phase.HELD) { // The log determines the outcome of held writes.
                giveUp(write);
            }
        }
    }

    /** Abandons a write. It may still commit, because the engine may detect the closed connection too late. */
    private void giveUp(Write write) {
        boolean mayCommit = write.phase == Phase.COMMITTING || (write.phase == Phase.EXECUTING && !write.transaction);
        boolean goesOn = write.phase == Phase.EXECUTING && mayCommit && random.nextBoolean();
        end(write);
        if (goesOn) {
            engine.commit(write.keys, result -> {});
        }
        if (mayCommit) {
            ledger.unknown();
        } else {
            ledger.rolledBack(write.keys);
        }
    }

    /** Simulates the termination of the operator process, which closes all engine connections. */
    void die() {
        for (Write write : List.copyOf(open)) {
            if (write.phase == Phase.HELD) {
                end(write);
                ledger.unknown();
            } else {
                giveUp(write);
            }
        }
    }

    @Override
    public int lostStatements() {
        return 0;
    }

    @Override
    public int writers() {
        int now = writers;
        writers = 0;
        return now;
    }

    @Override
    public CompletionStage<Work> work() {
        CompletableFuture<Work> answer = new CompletableFuture<>();
        life.after(Life.micros(100), () -> {
            int idle = (int) open.stream()
                    .filter(write -> write.phase == Phase.IN_TRANSACTION)
                    .count();
            answer.complete(new Work(open.size() - idle, idle));
        });
        return answer;
    }
}
