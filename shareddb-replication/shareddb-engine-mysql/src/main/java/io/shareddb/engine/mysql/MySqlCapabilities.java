package io.shareddb.engine.mysql;

import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.spi.AdminCapabilities;

/** Provides the admin features for MariaDB and MySQL. Thread-safe. */
public final class MySqlCapabilities implements AdminCapabilities {
    private final MySqlProcess process;

    public MySqlCapabilities(MySqlProcess process) {
        this.process = process;
    }
}
