package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The parts of a table's current definition that matter for undoing changes to its rows.
 *
 * @param table the table, with an empty type and engine if it no longer exists
 * @param columns the column names, in order
 * @param types the type of each column, in the form of {@link ColumnTypeName} for numeric and temporal types
 * @param generated the names of the generated columns
 * @param autoUpdated the names of the columns with {@code ON UPDATE CURRENT_TIMESTAMP}
 * @param primaryKey the names of the primary key's columns; empty if there is no such key
 * @param hasForeignKeys whether the table is the parent or the child of a foreign key
 * @param cascades the foreign keys that delete or null other rows when this table's rows change
 * @param charsets the character set of each collation that the table used when the transaction ran
 */
record CurrentTable(
        TableName table,
        List<String> columns,
        List<String> types,
        List<String> generated,
        List<String> autoUpdated,
        boolean hasTriggers,
        List<String> primaryKey,
        boolean hasForeignKeys,
        List<ForeignKey> cascades,
        Map<Integer, String> charsets) {

    /**
     * Reads a table's current definition. The account of {@code connection} must be able to see all objects, because
     * engines hide triggers from less privileged accounts.
     */
    static CurrentTable read(Connection connection, TableMapEvent tableMap) throws SQLException {
        Catalog<SQLException> catalog = Catalog.of(connection);
        String database = tableMap.database();
        String name = tableMap.table();
        List<Column> columns = catalog.columns(database, name);
        Map<Integer, String> charsets = new HashMap<>();
        for (int collation :
                tableMap.columns().stream().map(RowColumn::collation).distinct().toList()) {
            charsets.put(collation, catalog.characterSet(collation));
        }
        List<ForeignKey> references = catalog.foreignKeysTo(database, name);
        return new CurrentTable(
                catalog.table(database, name).orElse(new TableName(database, name, "", "")),
                columns.stream().map(Column::name).toList(),
                columns.stream().map(CurrentTable::typeOf).toList(),
                columns.stream().filter(Column::isGenerated).map(Column::name).toList(),
                columns.stream()
                        .filter(column ->
                                column.extra().toLowerCase(Locale.ROOT).contains("on update"))
                        .map(Column::name)
                        .toList(),
                !catalog.triggers(database, name).isEmpty(),
                catalog.indexes(database, name).stream()
                        .filter(index -> index.name().equals("PRIMARY"))
                        .flatMap(index -> index.columns().stream())
                        .toList(),
                !references.isEmpty() || !catalog.foreignKeys(database, name).isEmpty(),
                references.stream().filter(CurrentTable::deletesOrNulls).toList(),
                charsets);
    }

    private static String typeOf(Column column) {
        return column.dataType().matches("decimal|time|timestamp|datetime|float|double")
                ? column.columnType()
                : column.dataType();
    }

    private static boolean deletesOrNulls(ForeignKey key) {
        return key.onDelete().equals("CASCADE")
                || key.onDelete().equals("SET NULL")
                || key.onUpdate().equals("SET NULL");
    }

    boolean transactional() {
        return table.isTransactional();
    }
}
