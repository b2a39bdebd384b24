package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.sql.Quoting;

/**
 * Identifies a table, view or sequence.
 *
 * @param type the table type, as in {@code information_schema.tables}
 * @param engine the storage engine; empty for a view
 */
public record TableName(String database, String name, String type, String engine) {
    /** The prefix of the databases in which a restore fills its copies of tables. */
    public static final String STAGING_PREFIX = "shareddb_restore_";

    /** Returns the qualified name, quoted for use in SQL statements. */
    public String quoted() {
        return Quoting.qualified(database, name);
    }

    /** Returns whether this is a table, as opposed to a view or a sequence. */
    public boolean isBaseTable() {
        return type.equals("BASE TABLE") || isVersioned();
    }

    public boolean isView() {
        return type.equals("VIEW");
    }

    public boolean isSequence() {
        return type.equals("SEQUENCE");
    }

    /** Returns whether the rows of the table take part in consistent reads. */
    public boolean isTransactional() {
        return engine.equalsIgnoreCase("InnoDB");
    }

    /** Returns whether the table is system-versioned, which means that it keeps earlier versions of its rows. */
    public boolean isVersioned() {
        return type.equals("SYSTEM VERSIONED");
    }

    /** Returns whether this is a {@code MERGE} table, which combines MyISAM tables. */
    public boolean isMerge() {
        return engine.equalsIgnoreCase("MRG_MyISAM");
    }

    /** Returns false for a table that only exposes the rows of other tables. */
    public boolean storesRows() {
        return !engine.matches("(?i)MRG_MyISAM|FEDERATED|SPIDER");
    }
}
