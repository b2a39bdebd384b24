package io.shareddb.engine.mysql;

import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.flavor.mysql.OracleMySqlFlavor;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.spi.EngineConfig;
import java.nio.file.Path;

/**
 * The engine of this test run. The system property {@code shareddb.engine} selects it; the default is the packaged
 * MariaDB.
 */
public final class EngineUnderTest {
    /** The cache of the unpacked engine and the data directory templates, which nodes use too. */
    public static final Path CACHE = EngineConfig.userCache();

    private static final String NAME = System.getProperty("shareddb.engine", "");
    private static final EngineBinaries BINARIES = NAME.isEmpty() ? packaged() : EngineBinaries.find(NAME);

    static {
        if (Boolean.getBoolean("shareddb.test.mysql") && !isMySql()) { // MariaDB also installs a mysqld.
            throw new IllegalStateException(BINARIES.server() + " is " + BINARIES.describe() + " (expected: MySQL)");
        }
    }

    private EngineUnderTest() {}

    public static EngineBinaries binaries() {
        return BINARIES;
    }

    /** Returns the packaged MariaDB, whichever engine is under test. */
    public static EngineBinaries packaged() {
        return EngineBinaries.ofClassPath(CACHE);
    }

    public static boolean isMySql() {
        return BINARIES.product() == EngineBinaries.Product.MYSQL;
    }

    /** Returns the flavor of the engine under test. */
    public static MySqlFlavor flavor() {
        return isMySql() ? new OracleMySqlFlavor() : new MariaDbFlavor();
    }
}
