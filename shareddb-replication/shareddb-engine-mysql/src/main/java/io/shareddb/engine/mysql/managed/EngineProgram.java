package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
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

    /**
     * Returns the options to add to those of {@link EngineOptions}.
     *
     * @param operatorPort the port on which the engine accepts the operator regardless of {@code max_connections}
     */
    List<String> options(EngineBinaries binaries, int operatorPort);

    /**
     * Creates the system tables in the empty directory {@code data}, without a test database and without accounts that
     * can log in remotely.
     *
     * @param options the options that are fixed for the life of the data
     */
    void initialize(EngineBinaries binaries, Path data, Path workDirectory, List<String> options) throws IOException;

    /** Returns whether {@code data} appears to be a data directory of this product. */
    boolean isDataDirectory(Path data);

    /** Returns the version that has last used {@code data}, or empty if it is not recorded. */
    Optional<EngineVersion> dataVersion(Path data) throws IOException;

    /** Records that {@code version} uses {@code data}. */
    void recordVersion(Path data, EngineVersion version) throws IOException;

    /** Returns the series to which {@code data} must be upgraded before a newer {@code engine} can use it, if any. */
    Optional<String> intermediateSeries(EngineVersion data, EngineVersion engine);

    /**
     * Returns whether the engine upgrades older data while it starts, and leaves it unchanged if that is impossible.
     */
    boolean upgradesItself();

    /** Upgrades the older data of a running engine, unless the engine {@link #upgradesItself}. It must then restart. */
    void upgrade(EngineBinaries binaries, EngineAccess access, Path directory) throws IOException;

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
