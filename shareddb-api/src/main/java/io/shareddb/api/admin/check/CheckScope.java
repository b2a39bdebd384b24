package io.shareddb.api.admin.check;

import io.shareddb.engine.mysql.check.DatabaseObject;
import io.shareddb.engine.mysql.sql.NameKey;
import java.util.Set;

/**
 * What a comparison reads.
 *
 * @param keys of tables, of their rows, and of whole kinds of objects
 */
record CheckScope(Set<String> keys) {
    static final String ALL = "*";
    static final CheckScope EVERYTHING = new CheckScope(Set.of(ALL));

    CheckScope {
        keys = Set.copyOf(keys);
    }

    static String definitionOf(String table) {
        return "table " + table;
    }

    static String rowsOf(String table) {
        return "rows " + table;
    }

    boolean includes(DatabaseObject object) {
        return includesRows(object) || keys.contains(object.kind()) || keys.contains(definitionOf(key(object)));
    }

    boolean includesRows(DatabaseObject object) {
        return keys.contains(ALL) || keys.contains(rowsOf(key(object)));
    }

    private static String key(DatabaseObject object) {
        return NameKey.of(object.database(), object.name());
    }
}
