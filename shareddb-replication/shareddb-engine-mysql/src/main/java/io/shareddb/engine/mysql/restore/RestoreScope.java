package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.dump.SchemaObject;
import java.util.List;

/**
 * What a restore may change. The cluster's own databases are never part of it.
 *
 * @param only each is {@code database} or {@code database.table}; empty for all
 * @param exact whether what the source lacks is dropped; a dump of somebody else may hold a single table
 */
public record RestoreScope(List<String> only, boolean exact) {
    boolean hasDatabase(String database) {
        return !RestoreDatabases.contains(database);
    }

    boolean has(SchemaObject object) {
        return only.isEmpty() || only.stream().anyMatch(name -> names(name, object));
    }

    static boolean names(String name, SchemaObject object) {
        return name.equals(object.database())
                || (!object.table().isEmpty() && name.equals(object.database() + "." + object.table()));
    }
}
