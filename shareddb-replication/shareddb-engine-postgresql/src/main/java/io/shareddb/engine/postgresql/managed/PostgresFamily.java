package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;

/** The cluster's view of PostgreSQL. Stateless. */
public final class PostgresFamily implements EngineFamily {
    public static final String NAME = "postgresql";
    public static final PostgresFamily INSTANCE = new PostgresFamily();

    private PostgresFamily() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String product() {
        return Programs.PRODUCT;
    }

    @Override
    public TransactionId parseTransactionId(String text) {
        return WalPosition.parse(text);
    }

    @Override
    public EnginePosition parsePosition(String text) {
        return WalPosition.parse(text);
    }

    /** Compares only positions. The promotion also verifies that the engine's timeline descends from {@code end}. */
    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return state.applied().contains(WalPosition.of(end));
    }

    @Override
    public String describe(TransactionRecord transaction) {
        return "seq=" + transaction.seq() + " position="
                + transaction.transactionId().text();
    }
}
