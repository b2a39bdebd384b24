package io.shareddb.proxy.postgresql.link;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.outcome.CommitTrace;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.proxy.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identity of an open transaction that has written on the leader. A template has the ID 0, and stands for any
 * transaction of its leadership.
 *
 * <pre>Int64 xid, or 0 for none | Int64 epoch | Int64 generation | Int32 timeline | Int32 tag of the timeline</pre>
 *
 * <p>The fields after an ID of 0 are omitted.
 */
public record WritingTransaction(long xid, EpochGeneration generation, Timeline timeline) {
    static @Nullable WritingTransaction read(ByteBuf body) {
        long xid = Fields.int64(body);
        return xid == 0
                ? null
                : new WritingTransaction(
                        xid,
                        new EpochGeneration(Fields.int64(body), Fields.int64(body)),
                        new Timeline(Fields.int32(body), Fields.int32(body)));
    }

    static MessageWriter write(@Nullable WritingTransaction transaction, MessageWriter out) {
        return transaction == null
                ? out.int64(0)
                : out.int64(transaction.xid)
                        .int64(transaction.generation.epoch())
                        .int64(transaction.generation.number())
                        .int32(transaction.timeline.number())
                        .int32(transaction.timeline.tag());
    }

    /** Returns a value without an ID for this node's current leadership, or empty unless this node accepts writes. */
    public static Optional<WritingTransaction> template(Topology node) {
        return node.archive()
                .map(archive -> new WritingTransaction(
                        0,
                        EpochGeneration.current(archive),
                        WalPosition.of(archive.committed().position()).timeline()))
                .filter(template -> node.role().writable());
    }

    /** Returns a template as the value of a parameter. */
    public String toParameter() {
        return generation.epoch() + " " + generation.number() + " " + timeline.number() + " " + timeline.tag();
    }

    /** Reads the result of {@link #toParameter}. */
    public static WritingTransaction ofParameter(String value) {
        long[] fields =
                Stream.of(value.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new WritingTransaction(
                0, new EpochGeneration(fields[0], fields[1]), new Timeline((int) fields[2], (int) fields[3]));
    }

    public WritingTransaction withXid(long id) {
        return new WritingTransaction(id, generation, timeline);
    }

    /** Returns the trace of a commit that is sent after the log has reached {@code afterSeq}. */
    public CommitTrace trace(long afterSeq) {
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
