package io.shareddb.engine.check;

import java.util.List;

/**
 * The objects that a logged DDL statement affects and that could differ between engines afterwards.
 *
 * @param tables the {@linkplain NameKey keys} of the affected tables; may include names that are not tables
 */
public record DdlScope(Kind kind, List<String> tables) {
    /** The kind of state that may differ between engines. */
    public enum Kind {
        NOTHING,
        ACCOUNTS,
        DATABASES,
        /** Table definitions may differ. */
        TABLES,
        /** Table definitions and rows may differ. */
        ROWS,
        /** Tables were renamed, so an existing difference in one table may now appear in another. */
        NAMES
    }

    public DdlScope {
        tables = List.copyOf(tables);
    }
}
