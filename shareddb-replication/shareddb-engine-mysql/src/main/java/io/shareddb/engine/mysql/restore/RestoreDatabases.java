package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.catalog.TableName;

/** The names of the databases that a restore uses internally. A restore never replaces them. */
final class RestoreDatabases {
    /** The cluster's own database, which holds the journal. */
    static final String JOURNAL = "shareddb";

    /** The prefix of the databases that hold staged tables. */
    static final String STAGING_PREFIX = TableName.STAGING_PREFIX;

    /** The prefix of the statement that drops a staging database. */
    static final String DROP_STAGING = "DROP DATABASE IF EXISTS " + STAGING_PREFIX;

    private RestoreDatabases() {}

    static boolean contains(String database) {
        return database.equals(JOURNAL) || database.startsWith(STAGING_PREFIX);
    }
}
