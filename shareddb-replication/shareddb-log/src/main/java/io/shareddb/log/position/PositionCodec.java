package io.shareddb.log.position;

/** Parses the transaction ids and positions of one engine family, which the log stores as text. Thread-safe. */
public interface PositionCodec {
    /** Returns the family's name, for example {@code mariadb}. The log stores the name, so it must never change. */
    String name();

    /**
     * Parses the result of {@link TransactionId#text}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    TransactionId parseTransactionId(String text);

    /**
     * Parses the result of {@link EnginePosition#text}. The empty text is the position before the first transaction.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    EnginePosition parsePosition(String text);
}
