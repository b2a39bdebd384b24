package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** Selects the tables whose changes a reader receives. Tables of system databases never match. Immutable. */
final class TableFilter {
    private static final String ANY = "*";

    private record Name(String database, String table) {}

    private final List<Name> names;

    private TableFilter(List<Name> names) {
        this.names = names;
    }

    /**
     * Parses a list such as {@code shop.orders,crm.*}. Empty text selects all tables.
     *
     * @throws IllegalArgumentException if a name is malformed or belongs to a system database
     */
    static TableFilter parse(String text) {
        return new TableFilter(
                text.isEmpty()
                        ? List.of()
                        : Arrays.stream(text.split(",", -1))
                                .map(TableFilter::parseName)
                                .toList());
    }

    private static Name parseName(String text) {
        String[] parts = text.strip().split("\\.", 2);
        if (parts.length < 2
                || parts[0].isEmpty()
                || parts[1].isEmpty()
                || parts[0].contains(ANY)
                || (parts[1].contains(ANY) && !parts[1].equals(ANY))) {
            throw new IllegalArgumentException("tables: " + text + " (expected: database.table or database.*)");
        }
        if (LoggedSql.isSystemDatabase(parts[0])) {
            throw new IllegalArgumentException("tables: " + text + " (expected: no system database)");
        }
        return new Name(parts[0], parts[1]);
    }

    boolean matches(TableMapEvent table) {
        return !LoggedSql.isSystemDatabase(table.database())
                && anyMatch(name -> name.database().equals(table.database())
                        && (name.table().equals(ANY) || name.table().equals(table.table())));
    }

    /**
     * Returns whether the statement may affect a selected table. A false positive does less harm than a missing
     * statement.
     */
    boolean matches(LoggedSql statement) {
        return anyMatch(name -> (name.database().equals(statement.database()) || statement.mentions(name.database()))
                && (name.table().equals(ANY)
                        || statement.subject() == LoggedSql.Subject.DATABASE
                        || statement.mentions(name.table())));
    }

    private boolean anyMatch(Predicate<Name> predicate) {
        return names.isEmpty() || names.stream().anyMatch(predicate);
    }
}
