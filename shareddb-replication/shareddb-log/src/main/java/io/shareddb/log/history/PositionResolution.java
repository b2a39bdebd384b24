package io.shareddb.log.history;

/**
 * The location of an engine's position in the committed transaction history.
 *
 * @param nextSeq the first transaction that the engine lacks
 * @param diverged whether the engine has a transaction that the history lacks; if {@code nextSeq} is past the end of
 *     this node's history, the engine may merely be ahead of this node
 * @param dropped whether retention has dropped transactions that the engine lacks, so that it must be reseeded
 */
public record PositionResolution(long nextSeq, boolean diverged, boolean dropped) {}
