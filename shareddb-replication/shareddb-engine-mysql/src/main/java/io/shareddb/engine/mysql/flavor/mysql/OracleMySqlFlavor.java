package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.EngineState;
import io.shareddb.engine.mysql.admin.ActivityReader;
import io.shareddb.engine.mysql.flavor.AccountDialect;
import io.shareddb.engine.mysql.flavor.ActivityDialect;
import io.shareddb.engine.mysql.flavor.CaptureDialect;
import io.shareddb.engine.mysql.flavor.DataDirectoryCopier;
import io.shareddb.engine.mysql.flavor.DdlDialect;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.history.TransactionSummary;
import io.shareddb.engine.mysql.sql.RuleBasedStatementPolicy;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;

/** The flavor for MySQL 8.0.26 and newer. */
public final class OracleMySqlFlavor implements MySqlFlavor {

    private static final AccountDialect ACCOUNTS = new MySqlAccountDialect();
    private static final ActivityDialect ACTIVITY = new ActivityReader("NULL", new MySqlLockWaits());
    private static final SessionDialect SESSIONS = new MySqlSessionDialect();
    private static final DdlDialect DDL = new MySqlDdlDialect();
    private static final StatementPolicy STATEMENT_POLICY = new RuleBasedStatementPolicy(RefusedStatements.TABLE);

    @Override
    public String name() {
        return MySqlPosition.FAMILY;
    }

    @Override
    public String product() {
        return "MySQL";
    }

    @Override
    public TransactionId parseTransactionId(String text) {
        return MySqlTransactionId.parse(text);
    }

    @Override
    public EnginePosition parsePosition(String text) {
        return MySqlPosition.parse(text);
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return ((MySqlPosition) end)
                .minus((MySqlPosition) state.applied())
                .set()
                .isEmpty();
    }

    @Override
    public CaptureDialect capture() {
        return new MySqlCaptureDialect();
    }

    @Override
    public RelayDialect relay() {
        return new MySqlRelayDialect();
    }

    @Override
    public SessionDialect sessions() {
        return SESSIONS;
    }

    @Override
    public ActivityDialect activity() {
        return ACTIVITY;
    }

    @Override
    public AccountDialect accounts() {
        return ACCOUNTS;
    }

    @Override
    public StatementPolicy statements() {
        return STATEMENT_POLICY;
    }

    @Override
    public DdlDialect ddl() {
        return DDL;
    }

    @Override
    public DataDirectoryCopier dataDirectoryCopier() {
        return new MySqlFileStage();
    }

    @Override
    public MySqlAdministration administer(EngineAccess access) {
        return new MySqlEngine(access);
    }

    @Override
    public String describe(TransactionRecord transaction) {
        return TransactionSummary.of(transaction);
    }
}
