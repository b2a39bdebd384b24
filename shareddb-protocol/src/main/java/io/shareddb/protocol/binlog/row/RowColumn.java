package io.shareddb.protocol.binlog.row;

import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import java.util.List;

/**
 * A column as a {@link TableMapEvent} describes it.
 *
 * @param name empty if the engine's binlog has no names ({@code binlog_row_metadata=MINIMAL})
 * @param type one of {@link ColumnType}, {@code ENUM} and {@code SET} told from {@code STRING}, and the constants here
 * @param meta what the type needs to read a value, see {@link RowValue}
 * @param unsigned for numbers
 * @param collation of texts; {@link io.shareddb.protocol.capability.Collation#BINARY} for bytes
 * @param members of an {@code ENUM} or {@code SET}; empty if the binlog does not have them
 */
public record RowColumn(String name, int type, int meta, boolean unsigned, int collation, List<String> members) {
    /** {@code TIMESTAMP} with a fraction of seconds; only in binlogs. */
    static final int TIMESTAMP2 = 17;

    /** {@code DATETIME} with a fraction of seconds; only in binlogs. */
    static final int DATETIME2 = 18;

    /** {@code TIME} with a fraction of seconds; only in binlogs. */
    static final int TIME2 = 19;

    /** MariaDB's {@code BLOB COMPRESSED}. */
    static final int BLOB_COMPRESSED = 140;

    /** MariaDB's {@code VARCHAR COMPRESSED}. */
    static final int VARCHAR_COMPRESSED = 141;

    public RowColumn {
        members = List.copyOf(members);
    }

    boolean isNumber() {
        return switch (type) {
            case ColumnType.TINY,
                    ColumnType.SHORT,
                    ColumnType.INT24,
                    ColumnType.LONG,
                    ColumnType.LONGLONG,
                    ColumnType.YEAR,
                    ColumnType.NEWDECIMAL,
                    ColumnType.FLOAT,
                    ColumnType.DOUBLE -> true;
            default -> false;
        };
    }

    /** Has a character set, or is of bytes. */
    boolean isText() {
        return switch (type) {
            case ColumnType.STRING,
                    ColumnType.VAR_STRING,
                    ColumnType.VARCHAR,
                    ColumnType.BLOB,
                    ColumnType.VECTOR,
                    BLOB_COMPRESSED,
                    VARCHAR_COMPRESSED -> true;
            default -> false;
        };
    }

    boolean isChoice() {
        return type == ColumnType.ENUM || type == ColumnType.SET;
    }

    /** Whether its values may be much larger than their bytes in an event. */
    public boolean isCompressed() {
        return type == BLOB_COMPRESSED || type == VARCHAR_COMPRESSED;
    }

    /** Returns this column such that a text is decoded as its bytes. Undo and rollback write these bytes back. */
    public RowColumn withRawText() {
        // A CHAR is read as a VARCHAR, because a binary one would be padded with zeros.
        int rawType = type == ColumnType.STRING ? ColumnType.VARCHAR : type;
        return hasCharacters() ? new RowColumn(name, rawType, meta, unsigned, Collation.BINARY, List.of()) : this;
    }

    /** Tells whether the values are strings in a character set. */
    public boolean hasCharacters() {
        return collation != Collation.BINARY
                && type != ColumnType.ENUM
                && type != ColumnType.SET
                && type != ColumnType.GEOMETRY;
    }
}
