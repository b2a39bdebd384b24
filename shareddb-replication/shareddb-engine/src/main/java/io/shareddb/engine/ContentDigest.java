package io.shareddb.engine;

import java.util.Map;

/**
 * A digest of an engine's content, small enough to send to other nodes for comparison. Immutable.
 *
 * @param parts the database objects, keyed by kind and name, for example {@code table rental.film}
 * @param tablesRead the number of tables that have been read so far
 * @param tables the total number of tables
 * @param finished whether reading is complete; any unread tables exceeded the time limit
 */
public record ContentDigest(Map<String, Part> parts, int tablesRead, int tables, boolean finished) {
    /** The row count of an object that has no rows or whose rows were not read. */
    public static final long UNREAD = -1;

    public ContentDigest {
        parts = Map.copyOf(parts);
    }

    /**
     * The digest of one database, table, view, trigger, routine, event or account.
     *
     * @param definition a digest that is equal for objects with the same definition
     * @param rows the row count of a table that was read, or {@link #UNREAD}
     * @param checksum the checksum of the rows, comparable between engines of one series, or an empty string if they
     *     were not read
     */
    public record Part(String definition, long rows, String checksum) {
        /** Returns a part that has only a definition and no rows. */
        public static Part ofDefinition(String definition) {
            return new Part(definition, UNREAD, "");
        }

        /** Returns a copy of this part with the given row count and checksum. */
        public Part withRows(long rowCount, String rowChecksum) {
            return new Part(definition, rowCount, rowChecksum);
        }
    }
}
