package io.shareddb.protocol.binlog.row;

import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ColumnType;

/** Derives the SQL type names of columns from binlog metadata. Stateless. */
public final class ColumnTypeName {
    private ColumnTypeName() {}

    /**
     * Returns the type name, for example {@code int unsigned}, {@code decimal(9,2)} or {@code varchar}. String types
     * are named without a length.
     */
    public static String of(RowColumn column) {
        int meta = column.meta();
        boolean binary = column.collation() == Collation.BINARY;
        String sign = column.unsigned() ? " unsigned" : "";
        String fraction = meta == 0 ? "" : "(" + meta + ")";
        return switch (column.type()) {
            case ColumnType.TINY -> "tinyint" + sign;
            case ColumnType.SHORT -> "smallint" + sign;
            case ColumnType.INT24 -> "mediumint" + sign;
            case ColumnType.LONG -> "int" + sign;
            case ColumnType.LONGLONG -> "bigint" + sign;
            case ColumnType.FLOAT -> "float" + sign;
            case ColumnType.DOUBLE -> "double" + sign;
            case ColumnType.NEWDECIMAL -> "decimal(" + (meta & 0xff) + "," + (meta >> 8) + ")" + sign;
            case ColumnType.BIT -> "bit(" + ((meta >> 8) * 8 + (meta & 0xff)) + ")";
            case ColumnType.YEAR -> "year";
            case ColumnType.DATE -> "date";
            case ColumnType.TIME, RowColumn.TIME2 -> "time" + fraction;
            case ColumnType.DATETIME, RowColumn.DATETIME2 -> "datetime" + fraction;
            case ColumnType.TIMESTAMP, RowColumn.TIMESTAMP2 -> "timestamp" + fraction;
            case ColumnType.ENUM -> "enum";
            case ColumnType.SET -> "set";
            case ColumnType.STRING -> binary ? "binary" : "char";
            case ColumnType.VARCHAR, ColumnType.VAR_STRING, RowColumn.VARCHAR_COMPRESSED ->
                binary ? "varbinary" : "varchar";
            case ColumnType.BLOB, RowColumn.BLOB_COMPRESSED -> sizePrefix(meta) + (binary ? "blob" : "text");
            case ColumnType.JSON -> "json";
            case ColumnType.GEOMETRY -> "geometry";
            case ColumnType.VECTOR -> "vector";
            default -> "unknown";
        };
    }

    private static String sizePrefix(int lengthBytes) {
        return switch (lengthBytes) {
            case 1 -> "tiny";
            case 3 -> "medium";
            case 4 -> "long";
            default -> "";
        };
    }
}
