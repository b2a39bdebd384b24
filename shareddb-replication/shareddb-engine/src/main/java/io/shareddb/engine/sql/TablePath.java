package io.shareddb.engine.sql;

/**
 * The unquoted names that identify a table.
 *
 * @param schema the schema within the database; empty for the default schema, and if the engine has no schemas
 */
public record TablePath(String database, String schema, String name) {
    @Override
    public String toString() {
        return database + (schema.isEmpty() ? "" : "." + schema) + "." + name;
    }
}
