package io.shareddb.engine.mysql.check;

import io.shareddb.engine.mysql.admin.Quoting;

/**
 * Something that engines are compared by.
 *
 * @param kind {@code database}, {@code table}, {@code view}, {@code routine}, {@code event} or {@code account}
 * @param database empty for a database and for an account
 * @param name for an account, {@code user@host}
 */
public record DatabaseObject(String kind, String database, String name) {
    /** For example {@code shop.orders}. */
    public String qualifiedName() {
        return database.isEmpty() ? name : database + "." + name;
    }

    String quoted() {
        return Quoting.name(database) + "." + Quoting.name(name);
    }
}
