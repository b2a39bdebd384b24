package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.dump.SchemaObject;
import java.util.List;

/**
 * The objects that a restore may change. The cluster's internal databases are always excluded.
 *
 * @param only names of the form {@code database} or {@code database.table}; empty for all objects
 * @param exact whether objects that the source lacks are dropped; false for a third-party dump, which may contain just
 *     a single table
 */
record RestoreScope(List<String> only, boolean exact) {
    boolean includesDatabase(String database) {
        return !RestoreDatabases.contains(database);
    }

    boolean includes(SchemaObject object) {
        return only.isEmpty() || only.stream().anyMatch(name -> matches(name, object));
    }

    boolean includesTable(TableName table) {
        return only.isEmpty()
                || only.contains(table.database())
                || only.contains(table.database() + "." + table.name());
    }

    static boolean matches(String name, SchemaObject object) {
        return name.equals(object.database())
                || (!object.table().isEmpty() && name.equals(object.database() + "." + object.table()));
    }
}
