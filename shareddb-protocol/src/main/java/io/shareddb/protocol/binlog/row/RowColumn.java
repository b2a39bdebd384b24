package io.shareddb.protocol.binlog.row;

import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;
import java.util.List;

/**
 * A column as described by a {@link TableMapEvent}.
 *
 * @param name empty if the binlog has no column names ({@code binlog_row_metadata=MINIMAL})
 * @param type a constant of {@link ColumnType} or of this class; {@code ENUM} and {@code SET} are distinguished from
 *     {@code STRING}
 * @param meta the type-specific metadata needed to read a value, see {@link RowValue}
 * @param unsigned whether a numeric column is unsigned
 * @param collation the collation of a text column, or {@link io.shareddb.protocol.capability.Collation#BINARY} for
 *     binary data
 * @param members the members of an {@code ENUM} or {@code SET}; empty if the binlog omits them
 */
public record RowColumn(String name, int type, int meta, boolean unsigned, int collation, List<String> members) {
    /** {@code TIMESTAMP} with fractional seconds; occurs only in binlogs. */
    static final int TIMESTAMP2 = 17;

    /** {@code DATETIME} with fractional seconds; occurs only in binlogs. */
    static final int DATETIME2 = 18;

    /** {@code TIME} with fractional seconds; occurs only in binlogs. */
    static final int TIME2 = 19;

    /** MariaDB's {@code BLOB COMPRESSED}. */
    static final int BLOB_COMPRESSED = 140;

    /** MariaDB's {@code VARCHAR COMPRESSED}. */
    static final int VARCHAR_COMPRESSED = 141;

    public RowColumn {
        members = List.copyOf(members);
    }

    boolean isNumeric() {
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

    /** Returns whether the column holds character strings or binary strings. */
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

    boolean isEnumOrSet() {
        return type == ColumnType.ENUM || type == ColumnType.SET;
    }

    /** Returns whether the column is compressed, so that its values may be much larger than their size in an event. */
    public boolean isCompressed() {
        return type == BLOB_COMPRESSED || type == VARCHAR_COMPRESSED;
    }

    /**
     * Returns a variant of this column whose text is decoded as raw bytes. Undo and rollback write these bytes back.
     */
    public RowColumn withRawText() {
        // A CHAR is read as a VARCHAR, because a CHAR with the binary collation would be padded with zeros.
        int rawType = type == ColumnType.STRING ? ColumnType.VARCHAR : type;
        return hasCharacters() ? new RowColumn(name, rawType, meta, unsigned, Collation.BINARY, List.of()) : this;
    }

    /** Returns whether the values are strings in a character set. */
    public boolean hasCharacters() {
        return collation != Collation.BINARY
                && type != ColumnType.ENUM
                && type != ColumnType.SET
                && type != ColumnType.GEOMETRY;
    }
}
