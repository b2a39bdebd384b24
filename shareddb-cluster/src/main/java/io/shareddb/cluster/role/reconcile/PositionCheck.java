package io.shareddb.cluster.role.reconcile;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineState;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.Committed;
import io.shareddb.log.archive.Resolution;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Gtid;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Compares an engine's data with the transaction history. Transactions that the engine applied as a follower came from
 * the history, but its local transactions may never have reached it.
 *
 * <p>A transaction that is missing from this node's history may still be committed. After a restart the node does not
 * know the commit point, and a new leader may still commit the tail of a deposed leader's log. In such cases the check
 * waits until the history is <em>settled</em>: a leader of a later term has committed an entry, and this node has that
 * entry.
 */
final class PositionCheck {
    private final NodeId own;
    private final TransactionArchive archive;
    private final long replayLimit;

    PositionCheck(NodeId own, TransactionArchive archive, long replayLimit) {
        this.own = own;
        this.archive = archive;
        this.replayLimit = replayLimit;
    }

    /**
     * Decides how the engine can join the history. Reads archive files.
     *
     * @param madeAnew whether the engine started with an empty data directory and has not followed since
     * @param verified the last local transaction that was found in the history, or null
     * @param adding the last of the transactions that this node has started to append to the log, or null for none
     * @param settled whether this node knows which of the engine's writes will ever be committed
     * @param leads whether this node is the leader, so that no other node can open an epoch meanwhile
     */
    Verdict judge(
            EngineFamily family,
            EngineState state,
            boolean madeAnew,
            @Nullable String verified,
            @Nullable String adding,
            boolean settled,
            boolean leads) {
        EnginePosition applied = state.applied();
        OptionalLong written = OptionalLong.empty();
        if (state.originated().isPresent()) {
            Gtid originated = state.originated().get();
            written = archive.seqOf(originated);
            boolean old = originated.text().equals(verified) && applied.contains(originated);
            if (written.isEmpty() && !old) {
                String what = "the engine's own last transaction, " + originated.text() + ", is not in the Raft log";
                return beyond(what, goesOn(family, state, adding), settled, leads);
            }
        }
        Resolution place = archive.resolve(applied);
        long nextSeq = place.nextSeq();
        if (place.diverged()) {
            String what = "the engine's position, " + applied.text() + ", is not in the Raft log";
            return beyond(what, goesOn(family, state, adding), settled, leads);
        }
        if (written.isPresent() && (place.dropped() || written.getAsLong() >= nextSeq)) {
            return new Verdict.Follow(archive.positionAt(written.getAsLong()));
        }
        if (place.dropped()) {
            return new Verdict.Reseed(
                    (applied.text().isEmpty() ? "the engine is empty" : "the engine is at " + applied.text())
                            + " and lacks transactions that are older than the Raft log");
        }
        if (madeAnew) {
            if (!settled) {
                return new Verdict.Wait("the engine is empty; the length of the transaction history is not known yet");
            }
            long missing = archive.committed().seq() - nextSeq + 1;
            if (missing > replayLimit) {
                return new Verdict.Reseed("the engine is empty and lacks " + missing + " transactions");
            }
        }
        return new Verdict.Follow(applied);
    }

    /**
     * Returns whether this node's engine wrote its extra transactions in the last epoch, or in the previous epoch if
     * the last one was opened to append them.
     */
    private boolean goesOn(EngineFamily family, EngineState state, @Nullable String adding) {
        Committed end = archive.committed();
        boolean begun =
                state.originated().filter(last -> last.text().equals(adding)).isPresent();
        return archive.leaderOf(end.epoch()).equals(Optional.of(own))
                && family.name().equals(end.family())
                && (begun || family.continues(state, end.position(), end.epoch()));
    }

    /**
     * Decides how to proceed with an engine that holds transactions missing from the history. They can still be
     * appended until a later epoch opens, because only then do proxies report a rollback to their clients.
     *
     * @param goesOn whether the transactions continue the last epoch, in which this node was the leader
     */
    private Verdict beyond(String what, boolean goesOn, boolean settled, boolean leads) {
        if (!settled) {
            return new Verdict.Wait(what + " as far as this node knows");
        }
        if (!goesOn) {
            return new Verdict.Reseed(what);
        }
        return leads
                ? new Verdict.Ahead(what)
                : new Verdict.Wait(what
                        + " yet: waiting for this node to become the leader, or for another leader to open an epoch");
    }
}
