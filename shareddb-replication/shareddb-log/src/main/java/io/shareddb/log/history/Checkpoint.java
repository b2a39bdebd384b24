package io.shareddb.log.history;

import io.shareddb.log.history.encoding.FieldReader;
import io.shareddb.log.history.encoding.FieldWriter;
import io.shareddb.log.position.LogMark;

/**
 * The state of the transaction history between two log entries. A reader can resume from a checkpoint without the
 * earlier entries.
 *
 * <pre>
 * int&lt;8&gt; next index | int&lt;8&gt; seq | int&lt;8&gt; epoch | int&lt;8&gt; generation | int&lt;8&gt; next batch
 * int&lt;8&gt; timestamp | int&lt;8&gt; setback | text position | text last transactionId | int&lt;8&gt; digest
 * </pre>
 *
 * @param nextIndex the index of the next log entry
 * @param seq the sequence number of the last transaction before that entry, or 0 if there is none
 * @param epoch the open epoch, or 0 if there is none
 * @param generation the generation of that epoch
 * @param nextBatch the number that the next batch must have
 * @param timestampMillis the capture time of transaction {@code seq}
 * @param setbackSeq the last transaction whose timestamp precedes that of its predecessor, or 0 if there is none
 * @param position the position, as text, of an engine that has applied all transactions up to {@code seq}
 * @param lastId the id of transaction {@code seq} as text, or an empty string if there is none
 * @param digest the digest of the {@link LogMark} before the next entry
 */
public record Checkpoint(
        long nextIndex,
        long seq,
        long epoch,
        long generation,
        long nextBatch,
        long timestampMillis,
        long setbackSeq,
        String position,
        String lastId,
        long digest) {
    /** The state before the first log entry. */
    static final Checkpoint START = new Checkpoint(1, 0, 0, 0, 1, 0, 0, "", "", 0);

    static Checkpoint read(FieldReader reader) {
        return new Checkpoint(
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.int8(),
                reader.text(),
                reader.text(),
                reader.int8());
    }

    void write(FieldWriter writer) {
        writer.int8(nextIndex)
                .int8(seq)
                .int8(epoch)
                .int8(generation)
                .int8(nextBatch)
                .int8(timestampMillis)
                .int8(setbackSeq)
                .text(position)
                .text(lastId)
                .int8(digest);
    }
}
