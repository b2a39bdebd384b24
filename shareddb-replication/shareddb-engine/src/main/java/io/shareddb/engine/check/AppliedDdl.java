package io.shareddb.engine.check;

import java.util.List;

/**
 * A logged schema change that a follower's engine is about to execute.
 *
 * @param tables the {@linkplain NameKey keys} of the tables that the statement names
 * @param reproducible false if the engine may compute other rows than the leader did
 */
public record AppliedDdl(long seq, List<String> tables, boolean reproducible) {
    public AppliedDdl {
        tables = List.copyOf(tables);
    }
}
