package io.shareddb.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the client data in an engine, obtained without reading rows. Immutable.
 *
 * @param databases the non-empty databases, sorted by name, excluding the engine's system databases
 * @param files a description of data that cannot be listed because its engine is not running; otherwise null
 */
public record EngineContent(
        List<Database> databases, @Nullable String files) {
    /** The content of an empty engine. */
    public static final EngineContent EMPTY = new EngineContent(List.of());

    /** The maximum number of tables that are listed by name, across all databases. */
    public static final int MAX_LISTED_TABLES = 2000;

    public EngineContent {
        databases = List.copyOf(databases);
    }

    public EngineContent(List<Database> databases) {
        this(databases, null);
    }

    /**
     * The summary of one database.
     *
     * @param name the name as the engine stores it
     * @param tables the tables, views and sequences, sorted by name
     * @param unnamedTables the number of further tables that are not listed
     * @param programs the number of routines and events
     */
    public record Database(String name, List<Table> tables, int unnamedTables, int programs) {
        public Database {
            tables = List.copyOf(tables);
        }
    }

    /**
     * The summary of one table.
     *
     * @param name the name as the engine stores it
     * @param rows the engine's estimate of the row count
     */
    public record Table(String name, long rows) {}

    /** Returns whether the engine holds no client data. */
    public boolean hasNoData() {
        return databases.isEmpty() && files == null;
    }
}
