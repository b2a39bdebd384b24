package io.shareddb.api.admin.check;

import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.NameKey;
import java.util.Set;

/**
 * The objects that a comparison reads.
 *
 * @param keys the keys that select table definitions, table rows, or all objects of one kind
 */
record CheckScope(Set<String> keys) {
    static final String ALL = "*";
    static final CheckScope EVERYTHING = new CheckScope(Set.of(ALL));

    CheckScope {
        keys = Set.copyOf(keys);
    }

    static String definitionKey(String table) {
        return "table " + table;
    }

    static String rowsKey(String table) {
        return "rows " + table;
    }

    boolean includes(DatabaseObject object) {
        return includesRows(object) || keys.contains(object.kind()) || keys.contains(definitionKey(key(object)));
    }

    boolean includesRows(DatabaseObject object) {
        return keys.contains(ALL) || keys.contains(rowsKey(key(object)));
    }

    private static String key(DatabaseObject object) {
        return NameKey.of(object.database(), object.name());
    }
}
