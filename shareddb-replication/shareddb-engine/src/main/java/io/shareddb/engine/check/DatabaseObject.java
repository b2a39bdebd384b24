package io.shareddb.engine.check;

/**
 * An object that a self-check compares between engines.
 *
 * @param kind {@code database}, {@code table}, {@code view}, {@code routine}, {@code event} or {@code account}
 * @param database the containing database; empty for a database and for an account
 * @param name the name of the object; {@code user@host} for an account
 */
public record DatabaseObject(String kind, String database, String name) {
    /** Returns the name with its database, for example {@code shop.orders}. */
    public String qualifiedName() {
        return database.isEmpty() ? name : database + "." + name;
    }
}
