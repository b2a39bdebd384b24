package io.shareddb.engine.mysql.flavor.mariadb;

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
import io.shareddb.engine.mysql.flavor.mariadb.ddl.MariaDbDdlDialect;
import io.shareddb.engine.mysql.history.TransactionSummary;
import io.shareddb.engine.mysql.sql.RuleBasedStatementPolicy;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;

/** The flavor for MariaDB 10.6 and newer. */
public final class MariaDbFlavor implements MySqlFlavor {

    private static final AccountDialect ACCOUNTS = new MariaDbAccountDialect();
    private static final ActivityDialect ACTIVITY = new ActivityReader(
            "EXAMINED_ROWS",
            statement -> ActivityReader.readWaits(
                    statement, "SELECT requesting_trx_id, blocking_trx_id FROM information_schema.INNODB_LOCK_WAITS"));
    private static final SessionDialect SESSIONS = new MariaDbSessionDialect();
    private static final DdlDialect DDL = new MariaDbDdlDialect();
    private static final StatementPolicy STATEMENT_POLICY = new RuleBasedStatementPolicy(RefusedStatements.TABLE);

    @Override
    public String name() {
        return MariaDbPosition.FAMILY;
    }

    @Override
    public String product() {
        return "MariaDB";
    }

    @Override
    public TransactionId parseTransactionId(String text) {
        return MariaDbTransactionId.parse(text);
    }

    @Override
    public EnginePosition parsePosition(String text) {
        return MariaDbPosition.parse(text);
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return state.originated()
                .map(MariaDbTransactionId.class::cast)
                .filter(last -> last.gtid().server() == ServerIds.forEpoch(epoch))
                .filter(last -> !end.contains(last))
                .isPresent();
    }

    @Override
    public CaptureDialect capture() {
        return new MariaDbCaptureDialect();
    }

    @Override
    public RelayDialect relay() {
        return new MariaDbRelayDialect();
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
        return new MariaDbFileStage();
    }

    @Override
    public MySqlAdministration administer(EngineAccess access) {
        return new MariaDbEngine(access);
    }

    @Override
    public String describe(TransactionRecord transaction) {
        return TransactionSummary.of(transaction);
    }
}
