package io.shareddb.engine.history.outcome;

/**
 * A leader's proof that the earlier generations are complete: it accepts writes in {@code generation}, and all their
 * committed transactions are among the first {@code seq}.
 */
public record WriteFence(EpochGeneration generation, long seq) {}
