package io.shareddb.engine.snapshot;

/** The format of a snapshot of an engine. */
public enum SnapshotFormat {
    /** SQL statements and rows, which any engine of the same flavor and series can load. */
    ROWS,
    /**
     * The engine's files. This format is much faster, but requires an engine of the same version whose data directory
     * the operator owns.
     */
    FILES
}
