package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.history.encoding.FieldReader;
import java.nio.ByteBuffer;

/**
 * The payload of a log entry: an epoch header or a batch of transactions.
 *
 * <pre>
 * int&lt;1&gt; kind: 1 epoch, 2 batch | int&lt;1&gt; layout version: 1 | body
 * </pre>
 *
 * <p>Integers are big endian. A {@code text} (UTF-8) or {@code bytes} field is prefixed with its length as
 * {@code int<4>}.
 */
sealed interface LogPayload permits EpochHeader, Batch {
    int KIND_EPOCH = 1;
    int KIND_BATCH = 2;
    int VERSION = 1;

    /**
     * Decodes a payload. The result contains views of {@code payload}, which must not be modified afterwards.
     *
     * @throws LogCorruptException if the payload is malformed or has an unknown kind or version
     */
    static LogPayload read(ByteBuffer payload) {
        FieldReader reader = new FieldReader(payload);
        int kind = reader.int1();
        int version = reader.int1();
        if (version != VERSION || (kind != KIND_EPOCH && kind != KIND_BATCH)) {
            throw new LogCorruptException(
                    "log entry of kind " + kind + " and version " + version + " (expected: kind 1 or 2, version 1)");
        }
        LogPayload result = kind == KIND_EPOCH ? EpochHeader.read(reader) : Batch.read(reader);
        reader.requireEnd();
        return result;
    }

    /** Encodes this payload for appending to the log. */
    ByteBuffer encode();
}
