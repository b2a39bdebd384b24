package io.shareddb.engine.postgresql.wal;

/** Signals that bytes do not continue the WAL. In an engine's files, this marks the end of the WAL. */
public final class InvalidWalException extends RuntimeException {
    InvalidWalException(long lsn, String problem) {
        super("the WAL is invalid at " + WalPosition.formatLsn(lsn) + ": " + problem);
    }
}
