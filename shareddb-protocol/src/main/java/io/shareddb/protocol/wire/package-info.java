/**
 * The byte level of the protocol: packets, payloads and their field types.
 *
 * <p>A <em>packet</em> is the unit on the wire: a four-byte header and a body of at most 2^24 - 1 bytes. A
 * <em>payload</em> is one logical message: the body of one packet, or the bodies of several packets if it is longer. To
 * read payloads, start at {@link io.shareddb.protocol.wire.PayloadDecoder}. Field types are in
 * {@link io.shareddb.protocol.wire.Fields}.
 */
@NullMarked
package io.shareddb.protocol.wire;

import org.jspecify.annotations.NullMarked;
