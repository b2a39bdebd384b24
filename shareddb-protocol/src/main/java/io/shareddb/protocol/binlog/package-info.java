/**
 * The binlog wire format: event headers, the events that a relay must parse, the GTIDs of both engines, checksums and
 * semi-synchronous acknowledgements. All other events remain raw bytes.
 *
 * <p>In this package, an <em>event</em> is a {@link io.netty.buffer.ByteBuf} that spans the header, body and checksum.
 * On the wire, it is the rest of a payload that starts with 00, see {@link io.shareddb.protocol.binlog.EventPacket}. An
 * event of 16 MB or more is still a single payload: {@link io.shareddb.protocol.wire.PayloadDecoder} joins its packets
 * and {@link io.shareddb.protocol.wire.PayloadEncoder} splits it.
 */
@NullMarked
package io.shareddb.protocol.binlog;

import org.jspecify.annotations.NullMarked;
