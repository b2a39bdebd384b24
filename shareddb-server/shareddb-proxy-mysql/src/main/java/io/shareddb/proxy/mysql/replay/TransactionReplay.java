package io.shareddb.proxy.mysql.replay;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.proxy.continuity.Journal;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.Obstacle;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of a journal on a new backend, one at a time, until an answer differs. The client receives none of
 * the answers. Event loop only.
 */
public final class TransactionReplay {
    /** No client has a prepared statement with this id. */
    private static final long TEMPORARY_STATEMENT = 0;

    private final SessionState state;
    private final Backend backend;
    private final Iterator<? extends Journal.Entry<? extends Command>> remaining;
    private final CompletableFuture<Optional<Obstacle>> result = new CompletableFuture<>();

    /** A command in a journal. */
    public interface Command {
        /** Returns the packet with its header and any parameter types, on the heap. */
        @Nullable
        ByteBuf packet();

        /** Returns the statement that the packet executes, which the client may have closed; null for a query. */
        @Nullable
        PreparedStatement prepared();
    }

    private TransactionReplay(
            SessionState state, Backend backend, List<? extends Journal.Entry<? extends Command>> journal) {
        this.state = state;
        this.backend = backend;
        this.remaining = journal.iterator();
    }

    /** Starts a replay on an idle backend. The result is empty on success. Otherwise the caller must roll back. */
    public static CompletionStage<Optional<Obstacle>> run(
            SessionState state, Backend backend, List<? extends Journal.Entry<? extends Command>> journal) {
        TransactionReplay replay = new TransactionReplay(state, backend, journal);
        backend.spoilDiagnostics();
        replay.runNext();
        return replay.result;
    }

    private void runNext() {
        if (!remaining.hasNext()) {
            result.complete(Optional.empty());
            return;
        }
        Journal.Entry<? extends Command> entry = remaining.next();
        ByteBuf packet = Objects.requireNonNull(entry.request().packet());
        PreparedStatement prepared = entry.request().prepared();
        if (prepared == null) {
            backend.send(packet.retainedDuplicate(), new Comparison(ResponseType.RESULTS, entry.digest()).stream);
            return;
        }
        InternalQuery.prepare(backend, Objects.requireNonNull(prepared.sql())).thenAccept(response -> {
            if (response.error().isPresent()) {
                result.complete(Optional.of(response.isLost() ? Obstacle.SECOND_FAILURE : Obstacle.ANSWER_DIFFERS));
                return;
            }
            backend.addStatement(TEMPORARY_STATEMENT, response.statementId());
            PreparedStatement.setId(packet, response.statementId());
            backend.send(packet.retainedDuplicate(), new Comparison(ResponseType.EXECUTION, entry.digest()).stream);
        });
    }

    private final class Comparison implements ResponseStream.Listener {
        private final ResponseStream stream;
        private final ResponseDigest digest;
        private final ByteBuffer expected;

        Comparison(ResponseType type, ByteBuffer expected) {
            Capabilities capabilities = backend.handshake().capabilities();
            this.stream = new ResponseStream(
                    type,
                    capabilities,
                    capabilities,
                    state.lastStatus(),
                    backend.channel().alloc(),
                    this);
            this.digest = new ResponseDigest(stream);
            this.expected = expected;
        }

        @Override
        public void onData(ByteBuf packets) {
            packets.release();
        }

        @Override
        public boolean onResult(OkPacket ok) {
            digest.add(ok);
            backend.applySessionChanges(ok.changes());
            state.onResponse(ConnectionRole.WRITER, ok.status());
            return true;
        }

        @Override
        public boolean onError(ErrPacket error, boolean nothingForwarded) {
            digest.add(error);
            return true;
        }

        @Override
        public void onLocalInfile() {
            backend.close();
        }

        @Override
        public long onPrepared(long statementId, int parameters) {
            return statementId;
        }

        @Override
        public void onComplete() {
            backend.endResponse();
            backend.closeStatement(TEMPORARY_STATEMENT);
            if (!digest.answer().finish().equals(expected)) {
                result.complete(Optional.of(Obstacle.ANSWER_DIFFERS));
                return;
            }
            if (digest.generatedId()) {
                state.invalidateInsertId();
            }
            runNext();
        }

        @Override
        public void onCancelled() {
            result.complete(Optional.of(Obstacle.SECOND_FAILURE));
        }
    }
}
