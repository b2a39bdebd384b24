package io.shareddb.protocol.binlog.row;

import io.shareddb.protocol.wire.Bytes;

/**
 * One row as a {@link RowsEvent} holds it.
 *
 * @param columns which are there, one bit each
 * @param content which of those are NULL, then the values
 */
public record RowImage(Bytes columns, Bytes content) {}
