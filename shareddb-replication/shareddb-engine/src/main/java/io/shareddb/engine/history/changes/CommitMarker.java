package io.shareddb.engine.history.changes;

/**
 * Identifies a transaction in the log. The proxy writes the marker into the transaction just before the commit, so the
 * log contains the marker if and only if it contains the transaction.
 *
 * @param id 32 hexadecimal digits
 */
public record CommitMarker(String id) {}
