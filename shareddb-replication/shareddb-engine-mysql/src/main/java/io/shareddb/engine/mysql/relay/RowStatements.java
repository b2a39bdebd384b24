package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.flavor.EngineBug;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the rows events that an applier with {@link EngineBug#WRONG_ROW} could misapply with one SQL statement for
 * each row. The statement compares all columns, and halts the applier unless the row has the logged values before and
 * after the change. All other events pass unchanged. Not thread-safe.
 */
final class RowStatements implements StatementRepair.Sink {
    /** An applier ignores {@code SET STATEMENT}. Later events set all these variables again, except the time zone. */
    private static final String BEGIN = "BEGIN NOT ATOMIC SET time_zone='+00:00', sql_auto_is_null=0,"
            + " check_constraint_checks=0, foreign_key_checks=";

    private static final String END = "SET time_zone=DEFAULT; END";
    private static final String HALT = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1032, MESSAGE_TEXT=";
    private static final String THEN_HALT = " THEN " + HALT + "'Cannot find the logged row'; END IF;";
    private static final String UNDECODABLE =
            HALT + "'Shared DB cannot decode this row to avoid " + EngineBug.WRONG_ROW.describe() + "'";
    private static final int MAX_KEY_BYTES = 3072;

    private final AppliedKeys keys;
    private final StatementRepair.Sink out;
    private final Map<Long, ByteBuf> maps = new LinkedHashMap<>();

    RowStatements(AppliedKeys keys, StatementRepair.Sink out) {
        this.keys = keys;
        this.out = out;
    }

    @Override
    public void write(EventCursor event) throws IOException {
        if (event.type() == EventType.TABLE_MAP) {
            maps.put(event.tableId(), Unpooled.copiedBuffer(event.readFully()));
        }
        boolean searches = event.type() == EventType.UPDATE_ROWS_V1 || event.type() == EventType.DELETE_ROWS_V1;
        ByteBuf map = searches ? maps.get(event.tableId()) : null;
        if (event.hasRows() && event.endsStatement()) {
            maps.clear();
        }
        List<Column> columns =
                map == null ? List.of() : keys.columnsForSql(map, Objects.requireNonNull(RowsEvent.kind(event.type())));
        if (map == null || columns.isEmpty()) {
            out.write(event);
            return;
        }
        out.write(EventCursor.at(RowsEvent.statementEnd(event.head())));
        if (event.isTooLargeToDecode()) {
            writeSql(event, UNDECODABLE);
        } else {
            writeRows(event, map, columns);
        }
        for (ByteBuf forgotten : maps.values()) {
            out.write(EventCursor.at(forgotten));
        }
    }

    private void writeRows(EventCursor event, ByteBuf map, List<Column> columns) throws IOException {
        try {
            TableMapEvent table = TableMapEvent.read(map, Checksum.CRC32).withRawValues();
            List<RowsEvent.Change> rows = new ArrayList<>();
            RowsEvent.read(event.readFully(), Checksum.CRC32, table, rows::add);
            String prefix = BEGIN + event.checksForeignKeys() + ";";
            String name = Quoting.qualified(table.database(), table.table());
            for (RowsEvent.Change row : rows) {
                writeSql(event, prefix + toSql(name, cells(columns, row.before()), cells(columns, row.after())) + END);
            }
        } catch (MalformedPacketException e) {
            writeSql(event, UNDECODABLE);
        }
    }

    private void writeSql(EventCursor replaced, String sql) throws IOException {
        long serverId = EventHeader.serverId(replaced.head());
        out.write(EventCursor.at(QueryEvent.encode(sql, QueryEvent.ALLOW_INVALID_DATES, serverId)));
    }

    private static String toSql(String table, List<Cell> before, List<Cell> after) {
        String oneRow = where(before) + " LIMIT 1; IF ROW_COUNT()=0" + THEN_HALT;
        if (after.isEmpty()) {
            return "DELETE FROM " + table + oneRow;
        }
        String assignments = after.stream()
                .filter(cell -> !cell.column().isGenerated())
                .map(cell -> Quoting.identifier(cell.column().name()) + "=" + cell.literal())
                .collect(Collectors.joining(","));
        return (before.equals(after) ? "" : "UPDATE " + table + " SET " + assignments + oneRow)
                + "IF NOT EXISTS (SELECT 1 FROM " + table + where(after) + " FOR UPDATE)" + THEN_HALT;
    }

    private static String where(List<Cell> row) {
        return row.stream().map(Cell::condition).collect(Collectors.joining(" AND ", " WHERE ", ""));
    }

    /** Returns the stored values. A row may end with the hashes of long unique keys, which have no column. */
    private static List<Cell> cells(List<Column> columns, @Nullable List<@Nullable Object> row) {
        return row == null
                ? List.of()
                : IntStream.range(0, Math.min(columns.size(), row.size()))
                        .mapToObj(i -> new Cell(columns.get(i), row.get(i)))
                        .filter(cell -> !cell.column().extra().contains("VIRTUAL"))
                        .toList();
    }

    private record Cell(Column column, @Nullable Object value) {
        String literal() {
            return switch (value) {
                case Bytes bytes -> "X'" + HexFormat.of().formatHex(bytes.toByteArray()) + "'";
                // An empty string is the error value of an ENUM.
                case String time -> time.isEmpty() ? "0" : Quoting.string(time);
                case Float number -> approximate(number.doubleValue());
                case Double number -> approximate(number);
                case BigDecimal decimal -> decimal.toPlainString();
                case null, default -> String.valueOf(value);
            };
        }

        private static String approximate(double number) {
            String digits = Double.toString(number);
            return digits.contains("E") ? digits : digits + "E0";
        }

        /** Only a comparison of bytes is exact for a string, but only one in its collation can use an index. */
        String condition() {
            String name = Quoting.identifier(column.name());
            if (value instanceof Bytes bytes && !column.charset().isEmpty()) {
                String equal = name + "=" + literal();
                return "BINARY " + equal + (bytes.length() > MAX_KEY_BYTES ? "" : " AND " + equal);
            }
            return name + ("".equals(value) ? "+0" : "") + "<=>" + literal();
        }
    }
}
