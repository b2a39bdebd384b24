package io.shareddb.server.proxy;

import io.shareddb.protocol.packet.BinaryRow;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.LocalFileRequest;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.PrepareOk;
import io.shareddb.protocol.packet.ResultSetHeader;
import io.shareddb.protocol.packet.TextRow;

/** The role of a packet in a response, as determined by {@link ResponseTracker}. */
enum ResponsePart {
    /** An {@link OkPacket}, which completes a statement without rows. */
    OK,
    /** An {@link ErrPacket}, which ends the response. */
    ERROR,
    /** A {@link ResultSetHeader}. */
    HEADER,
    /** The {@link ColumnDefinition} of a column or a parameter. */
    DEFINITION,
    /** The {@link EofPacket} after the definitions. */
    DEFINITIONS_END,
    /** A {@link TextRow} or a {@link BinaryRow}. */
    ROW,
    /**
     * The end of the rows: an {@link OkPacket} with DEPRECATE_EOF, otherwise an {@link EofPacket}.
     * {@link OkPacket#readEnd} reads both.
     */
    ROWS_END,
    /** A {@link LocalFileRequest}. The client sends the next packet. */
    FILE_REQUEST,
    /** A {@link PrepareOk}. */
    PREPARED,
    /** The plain text response to COM_STATISTICS. */
    TEXT,
    /** A step of an authentication method. The client sends the next packet. */
    AUTHENTICATION,
    /** A binlog event. */
    EVENT
}
