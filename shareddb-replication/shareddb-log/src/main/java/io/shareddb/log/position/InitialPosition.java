package io.shareddb.log.position;

/** The position before the first epoch opens, when the engine family is not known yet. */
public enum InitialPosition implements EnginePosition {
    POSITION;

    @Override
    public String text() {
        return "";
    }

    @Override
    public boolean contains(TransactionId transactionId) {
        return false;
    }

    @Override
    public EnginePosition plus(TransactionId transactionId) {
        throw new IllegalStateException("transaction " + transactionId.text() + " before any epoch was opened");
    }
}
