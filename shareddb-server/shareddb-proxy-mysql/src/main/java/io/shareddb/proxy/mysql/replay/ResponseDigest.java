package io.shareddb.proxy.mysql.replay;

import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.proxy.continuity.AnswerDigest;

/** The digest of a response, without the flags and session changes that depend on the node. Event loop only. */
public final class ResponseDigest {
    private final AnswerDigest answer = new AnswerDigest();
    private boolean generatedId;
    private boolean repeatable = true;

    /** Creates a digest that receives the definitions and rows of {@code stream}. */
    public ResponseDigest(ResponseStream stream) {
        stream.observeRows(answer::add);
    }

    public void add(OkPacket ok) {
        answer.add(ok.affectedRows());
        answer.add(ok.lastInsertId());
        answer.add(ok.warnings());
        answer.add(ok.info());
        generatedId |= ok.lastInsertId() != 0;
        answer.add(ok.status().sessionFlags().bits());
        repeatable &= !ok.status().has(StatusFlag.CURSOR_EXISTS);
        for (SessionChange change : ok.changes()) {
            if (change instanceof SessionChange.TransactionState state) {
                repeatable &= !state.letters().matches(".*[rw].*");
            }
        }
    }

    public void add(ErrPacket error) {
        answer.add(error.number());
        answer.add(error.sqlState() + error.message());
        generatedId = true; // An insert can fail after its first row.
    }

    /**
     * Returns false after a cursor, or if the engine reports the use of a non-transactional table. A failover can
     * change such a table, as it does the cache of a sequence.
     */
    public boolean isRepeatable() {
        return repeatable;
    }

    boolean generatedId() {
        return generatedId;
    }

    public AnswerDigest answer() {
        return answer;
    }
}
