package io.shareddb.engine.mongodb.oplog;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;

/** The cluster's view of MongoDB. One transaction of the log is one oplog entry. */
public final class MongoFamily implements EngineFamily {
    public static final String NAME = "mongodb";
    public static final MongoFamily INSTANCE = new MongoFamily();

    private MongoFamily() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String product() {
        return MongodProgram.PRODUCT;
    }

    @Override
    public TransactionId parseTransactionId(String text) {
        return OplogPosition.parse(text);
    }

    @Override
    public EnginePosition parsePosition(String text) {
        return OplogPosition.parse(text);
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return false;
    }

    @Override
    public String describe(TransactionRecord transaction) {
        return "oplog entry " + transaction.transactionId().text();
    }
}
