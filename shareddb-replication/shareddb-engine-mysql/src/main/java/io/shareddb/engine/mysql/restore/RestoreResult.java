package io.shareddb.engine.mysql.restore;

import java.util.List;

/**
 * What a restore has changed.
 *
 * @param undoSeq the restored tables had their former state at this transaction
 * @param seq they have the wanted state at this one
 */
public record RestoreResult(long undoSeq, long seq, List<TableChange> tables, List<String> definitions) {}
