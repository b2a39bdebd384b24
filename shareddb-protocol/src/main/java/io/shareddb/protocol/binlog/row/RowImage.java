package io.shareddb.protocol.binlog.row;

import io.shareddb.protocol.wire.Bytes;

/**
 * One undecoded row of a {@link RowsEvent}.
 *
 * @param columns the bitmap of the columns that are present
 * @param content the NULL bitmap of the present columns, followed by their values
 */
public record RowImage(Bytes columns, Bytes content) {}
