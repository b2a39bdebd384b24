package io.shareddb.log.segment;

/**
 * The location of a record on disk. It is kept in memory in place of the payload.
 *
 * @param segment the first index of the record's segment
 * @param offset the byte offset of the record's header in the segment file
 * @param length the length of the payload in bytes
 */
public record Location(long segment, int offset, int length) {}
