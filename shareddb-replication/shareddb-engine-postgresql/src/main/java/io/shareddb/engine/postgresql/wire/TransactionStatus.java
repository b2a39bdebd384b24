package io.shareddb.engine.postgresql.wire;

import io.netty.buffer.ByteBuf;

/** The content of {@code ReadyForQuery}. */
public enum TransactionStatus {
    IDLE('I'),
    IN_TRANSACTION('T'),
    /** In a transaction block that accepts only a rollback. */
    FAILED('E');

    private final char code;

    TransactionStatus(char code) {
        this.code = code;
    }

    /** Reads the body of {@code ReadyForQuery}. */
    public static TransactionStatus read(ByteBuf body) {
        byte code = Fields.int8(body);
        return switch (code) {
            case 'I' -> IDLE;
            case 'T' -> IN_TRANSACTION;
            case 'E' -> FAILED;
            default -> throw new MalformedMessageException("transaction status: " + code + " (expected: I, T or E)");
        };
    }

    /** Appends {@code ReadyForQuery}. */
    public ByteBuf write(ByteBuf out) {
        return MessageWriter.begin(out, BackendMessages.READY_FOR_QUERY)
                .int8(code)
                .end();
    }
}
