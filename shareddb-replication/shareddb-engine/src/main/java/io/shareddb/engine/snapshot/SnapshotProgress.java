package io.shareddb.engine.snapshot;

/**
 * The progress of a snapshot.
 *
 * @param phase a human-readable description of the current step
 * @param percent the share of the table bytes copied, from 0 to 100, as estimated by the source engine; never
 *     decreases, except to 0 when the snapshot restarts
 * @param rows the number of rows copied so far
 * @param bytes the number of uncompressed bytes copied so far
 */
public record SnapshotProgress(String phase, double percent, long rows, long bytes) {}
