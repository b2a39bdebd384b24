package io.shareddb.replication.engine.mariadb;

import io.shareddb.replication.engine.AccountDialect;
import io.shareddb.replication.engine.ActivityDialect;
import io.shareddb.replication.engine.CaptureDialect;
import io.shareddb.replication.engine.DefinitionDialect;
import io.shareddb.replication.engine.Engine;
import io.shareddb.replication.engine.EngineAccess;
import io.shareddb.replication.engine.EngineFamily;
import io.shareddb.replication.engine.EngineState;
import io.shareddb.replication.engine.FileStage;
import io.shareddb.replication.engine.RelayDialect;
import io.shareddb.replication.engine.SessionDialect;
import io.shareddb.replication.engine.StatementPolicy;
import io.shareddb.replication.engine.mariadb.definition.MariaDbDefinitionDialect;
import io.shareddb.replication.engine.parser.RuleBasedStatementPolicy;
import io.shareddb.replication.engine.sql.ActivityReader;
import io.shareddb.replication.gtid.EnginePosition;
import io.shareddb.replication.gtid.Gtid;

/** MariaDB 10.6 and newer. */
public final class MariaDbFamily implements EngineFamily {
    static final String NAME = "mariadb";

    private static final AccountDialect ACCOUNTS = new MariaDbAccountDialect();
    private static final ActivityDialect ACTIVITY = new ActivityReader(
            "EXAMINED_ROWS",
            statement -> ActivityReader.waits(
                    statement, "SELECT requesting_trx_id, blocking_trx_id FROM information_schema.INNODB_LOCK_WAITS"));
    private static final SessionDialect SESSIONS = new MariaDbSessionDialect();
    private static final DefinitionDialect DEFINITIONS = new MariaDbDefinitionDialect();
    private static final StatementPolicy STATEMENTS = new RuleBasedStatementPolicy(RefusedStatements.TABLE);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String product() {
        return "MariaDB";
    }

    @Override
    public Gtid gtid(String text) {
        return MariaDbGtid.parse(text);
    }

    @Override
    public EnginePosition position(String text) {
        return MariaDbPosition.parse(text);
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return state.originated()
                .map(MariaDbGtid.class::cast)
                .filter(last -> last.server() == ServerIds.of(epoch))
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
        return STATEMENTS;
    }

    @Override
    public DefinitionDialect definitions() {
        return DEFINITIONS;
    }

    @Override
    public FileStage fileStage() {
        return new MariaDbFileStage();
    }

    @Override
    public Engine administer(EngineAccess access) {
        return new MariaDbEngine(access);
    }
}
