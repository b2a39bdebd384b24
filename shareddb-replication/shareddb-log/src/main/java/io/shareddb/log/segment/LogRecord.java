package io.shareddb.log.segment;

import java.nio.ByteBuffer;

/**
 * A record in a segment file.
 *
 * @param index starts at 1 and has no gaps
 * @param term at least the term of the previous record
 * @param kind a type that the writer defines, 0 to 255
 * @param payload read-only
 */
public record LogRecord(long index, long term, int kind, ByteBuffer payload) {}
