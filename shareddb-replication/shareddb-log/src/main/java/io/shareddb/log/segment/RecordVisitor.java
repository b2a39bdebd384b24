package io.shareddb.log.segment;

/** Receives the records of a log in index order while the log is opened. */
@FunctionalInterface
public interface RecordVisitor {
    /** Receives one record and its location on disk. */
    void visit(LogRecord entry, Location location);
}
