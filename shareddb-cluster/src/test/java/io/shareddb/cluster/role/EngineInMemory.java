package io.shareddb.cluster.role;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineAccess;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.mysql.flavor.AccountDialect;
import io.shareddb.engine.mysql.flavor.ActivityDialect;
import io.shareddb.engine.mysql.flavor.CaptureDialect;
import io.shareddb.engine.mysql.flavor.DefinitionDialect;
import io.shareddb.engine.mysql.flavor.FileStage;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFamily;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Gtid;
import java.lang.reflect.Proxy;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * What engines that are only in memory have in common: MariaDB's family, whose administered engine they are, and
 * nothing to connect to.
 */
public record EngineInMemory(Engine administered) implements MySqlFlavor {
    private static final MySqlFlavor MARIADB = new MariaDbFamily();
    private static final DataSource NO_CONNECTIONS = (DataSource) Proxy.newProxyInstance(
            EngineInMemory.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                throw new AssertionError("nobody connects to an engine in memory: " + method.getName());
            });

    /** Where it would be. */
    public static EngineAccess access(boolean managed) {
        return new EngineAccess(
                "127.0.0.1", 3306, Optional.empty(), new Credentials("operator", "secret"), NO_CONNECTIONS, managed);
    }

    @Override
    public String name() {
        return MARIADB.name();
    }

    @Override
    public String product() {
        return MARIADB.product();
    }

    @Override
    public Gtid gtid(String text) {
        return MARIADB.gtid(text);
    }

    @Override
    public EnginePosition position(String text) {
        return MARIADB.position(text);
    }

    @Override
    public boolean continues(EngineState state, EnginePosition end, long epoch) {
        return MARIADB.continues(state, end, epoch);
    }

    @Override
    public CaptureDialect capture() {
        return MARIADB.capture();
    }

    @Override
    public RelayDialect relay() {
        return MARIADB.relay();
    }

    @Override
    public SessionDialect sessions() {
        return MARIADB.sessions();
    }

    @Override
    public ActivityDialect activity() {
        return MARIADB.activity();
    }

    @Override
    public AccountDialect accounts() {
        return MARIADB.accounts();
    }

    @Override
    public StatementPolicy statements() {
        return MARIADB.statements();
    }

    @Override
    public DefinitionDialect definitions() {
        return MARIADB.definitions();
    }

    @Override
    public FileStage fileStage() {
        return MARIADB.fileStage();
    }

    @Override
    public Engine administer(EngineAccess access) {
        return administered;
    }
}
