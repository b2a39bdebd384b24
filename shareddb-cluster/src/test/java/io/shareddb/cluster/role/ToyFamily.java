package io.shareddb.cluster.role;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineState;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.FakeCodec;

/**
 * The family of the in-memory engines in these tests. The origin of a transaction id names the epoch in which the
 * transaction was written: {@code 0-104-2} is the second transaction of the history, from epoch 4.
 */
public final class ToyFamily extends FakeCodec implements EngineFamily {
    private static final long FIRST_EPOCH = 100;

    /** Returns the origin of the transactions that the leader of {@code epoch} writes. */
    public static String origin(long epoch) {
        return "0-" + (FIRST_EPOCH + epoch);
    }

    /**
     * Returns the family name. The lengths of the name and of the ids determine where log segments end, so changing
     * them changes the schedule of each simulation seed.
     */
    @Override
    public String name() {
        return "toy-map";
    }

    @Override
    public String product() {
        return "Toy";
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return state.originated()
                .filter(last -> parseTransactionId(last.text()).origin().equals(origin(epoch)))
                .filter(last -> !end.contains(last))
                .isPresent();
    }

    @Override
    public String describe(TransactionRecord transaction) {
        return "seq=" + transaction.seq() + " transactionId="
                + transaction.transactionId().text();
    }
}
