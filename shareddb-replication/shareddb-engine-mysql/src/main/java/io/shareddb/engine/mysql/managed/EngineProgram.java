package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The product-specific steps of running a managed engine. Implementations are stateless. */
interface EngineProgram {
    static EngineProgram of(EngineBinaries.Product product) {
        return switch (product) {
            case MARIADB -> new MariaDbProgram();
            case MYSQL -> new MySqlProgram();
        };
    }

    MySqlFlavor flavor();

    /** Returns the options to add to those of {@link EngineOptions}. */
    List<String> options(EngineBinaries binaries);

    /**
     * Creates the system tables in the empty directory {@code data}, without a test database and without accounts that
     * can log in remotely.
     */
    void initialize(EngineBinaries binaries, Path data, Path workDirectory) throws IOException;

    /** Returns whether {@code data} appears to be a data directory of this product. */
    boolean isDataDirectory(Path data);

    /**
     * Returns the version that wrote {@code data}. The result is empty if the version is not recorded, or if the
     * product does not require data of its own series.
     */
    Optional<EngineVersion> dataVersion(Path data) throws IOException;

    /**
     * Returns the statements of the {@code --init-file}, one per line. None of them are written to the binlog.
     *
     * @param firstStart whether to create the client account as well
     */
    String initFileSql(Credentials operator, Credentials clients, boolean firstStart);

    /** Recreates the operator's account on a running engine that has lost it, without writing to the binlog. */
    void restoreOperator(AdminSession session, Credentials operator);

    /**
     * Truncates unacknowledged transactions before a start, unless the engine does so itself.
     *
     * @param committed supplies the last position known to be committed; later transactions may be committed too
     */
    void truncateUncommitted(Path data, Supplier<EnginePosition> committed) throws IOException;
}
