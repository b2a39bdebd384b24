package io.shareddb.log;

/**
 * One file of a log. Retention deletes whole files, oldest first.
 *
 * @param firstIndex the index of the first entry; the segment ends just before the first entry of the next segment
 * @param bytes the number of bytes written so far
 */
public record LogSegment(long firstIndex, long bytes) {}
