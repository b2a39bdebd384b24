package io.shareddb.proxy.postgresql.link;

import io.shareddb.engine.history.outcome.CommitTrace;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.proxy.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;

/** The generation of the log and the timeline in which a leader writes. Transaction IDs are unique within it. */
public record Leadership(EpochGeneration generation, Timeline timeline) {
    /** Returns this node's current leadership, or empty unless this node accepts writes. */
    public static Optional<Leadership> of(Topology node) {
        return node.transactions()
                .map(history -> new Leadership(
                        EpochGeneration.current(history),
                        WalPosition.of(history.committed().position()).timeline()))
                .filter(leadership -> node.role().writable());
    }

    /** Returns the value of the parameter that a peer receives at its login. */
    public String toParameter() {
        return generation.epoch() + " " + generation.number() + " " + timeline.number() + " " + timeline.tag();
    }

    /** Reads the result of {@link #toParameter}. */
    public static Leadership ofParameter(String value) {
        long[] fields =
                Stream.of(value.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new Leadership(
                new EpochGeneration(fields[0], fields[1]), new Timeline((int) fields[2], (int) fields[3]));
    }

    /** Returns the trace of a commit that is sent after the log has reached {@code afterSeq}. */
    public CommitTrace trace(long xid, long afterSeq) {
        Proof found = xid == 0 ? Proof.MISSING : Proof.COMMITTED; // Without an ID, any commit may be this one.
        return new CommitTrace(afterSeq, generation, transaction -> {
            try {
                return WalPiece.commits(transaction, timeline, xid) ? found : Proof.ABSENT;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
