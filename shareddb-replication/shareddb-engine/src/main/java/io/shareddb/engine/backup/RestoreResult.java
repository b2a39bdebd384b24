package io.shareddb.engine.backup;

import java.util.List;

/**
 * The changes that a restore has made.
 *
 * @param undoSeq a transaction at which the restored tables still had their previous state
 * @param seq the transaction at which they have the requested state
 */
public record RestoreResult(long undoSeq, long seq, List<TableChange> tables, List<String> definitions) {}
