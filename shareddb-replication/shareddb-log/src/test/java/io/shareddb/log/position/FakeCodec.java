package io.shareddb.log.position;

/**
 * A codec for tests. A transaction id is {@code origin-number}: the origin is any text, and the number counts the
 * transactions of the history from 1. A position is the id of the last transaction.
 */
public class FakeCodec implements PositionCodec {
    /** The origin of the transactions that follow a gap in the engine's own log. */
    public static final String AFTER_GAP = "afterGap";

    /** The id of the {@code number}th transaction. */
    public record Id(String origin, long number) implements TransactionId {
        @Override
        public String text() {
            return origin + "-" + number;
        }
    }

    private record LastIdPosition(String text, long number) implements EnginePosition {
        @Override
        public boolean contains(TransactionId transactionId) {
            return ((Id) transactionId).number() <= number;
        }

        @Override
        public boolean leadsTo(EnginePosition later) {
            return text.startsWith(AFTER_GAP) == later.text().startsWith(AFTER_GAP);
        }

        @Override
        public WriteOrder writeOrder() {
            return new WriteOrder(1, number);
        }

        @Override
        public EnginePosition plus(TransactionId transactionId) {
            return new LastIdPosition(transactionId.text(), ((Id) transactionId).number());
        }
    }

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public Id parseTransactionId(String text) {
        int separator = text.lastIndexOf('-');
        if (separator < 0) {
            throw new IllegalArgumentException("transactionId: '" + text + "' (expected: origin-number)");
        }
        return new Id(text.substring(0, separator), Long.parseLong(text.substring(separator + 1)));
    }

    @Override
    public EnginePosition parsePosition(String text) {
        return new LastIdPosition(
                text, text.isEmpty() ? -1 : parseTransactionId(text).number());
    }
}
