package io.shareddb.api.admin.query;

import com.fasterxml.jackson.core.JsonGenerator;
import io.shareddb.cluster.member.ClusterJson;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request for one page of a table's rows.
 *
 * @param filter selects the rows; empty for all rows
 * @param after the position after which the page starts; empty for the first page
 * @param offset the number of additional rows to skip
 * @param maxValueBytes the size above which only a prefix of a value is read; 0 to read complete values
 */
public record RowPage(
        TableStructure table,
        Optional<RowFilter> filter,
        RowOrder order,
        Optional<RowOrder.Condition> after,
        int offset,
        int limit,
        int maxValueBytes) {

    /** A page ends early once it exceeds this size. */
    private static final int MAX_BYTES = 8 << 20;

    /** The number of characters or bytes that are shown of a truncated value. */
    private static final int BEGINNING = 256;

    /** Tables with up to about this many rows are counted exactly. Larger tables report the engine's estimate. */
    private static final int COUNTED_ROWS = 10_000;

    private String sql(String what) {
        List<String> conditions = new ArrayList<>();
        filter.map(RowFilter::condition).ifPresent(conditions::add);
        after.map(RowOrder.Condition::sql).ifPresent(conditions::add);
        return "SELECT " + what + " FROM " + table.sqlName()
                + (conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions));
    }

    private void bind(PreparedStatement statement) throws SQLException {
        int index = 1;
        if (filter.isPresent()) {
            index = filter.get().bind(statement, index);
        }
        if (after.isPresent()) {
            index = after.get().bind(statement, index);
        }
    }

    public void write(SqlSession session, OutputStream document) throws SQLException, IOException {
        CountingStream bytes = new CountingStream(document);
        try (JsonGenerator out = ClusterJson.mapper().createGenerator(bytes)) {
            out.writeStartObject();
            out.writeObjectField(
                    "columns",
                    table.columns().stream()
                            .map(column -> new Column(column.name(), column.type()))
                            .toList());
            rows(session, out, bytes);
            SqlSession.Origin origin = session.origin();
            count(session, out);
            out.writeStringField("seq", origin.seq());
            out.writeEndObject();
        }
    }

    private boolean mayCut(TableStructure.Field column) {
        return maxValueBytes > 0 && column.holdsLongValues() && !table.key().contains(column.name());
    }

    /** Returns the select expression for a column. A column that may be truncated is followed by its length. */
    private String selected(TableStructure.Field column) {
        String name = Sql.name(column.name());
        return mayCut(column)
                ? String.format(
                        Locale.ROOT,
                        "LEFT(%1$s, IF(LENGTH(%1$s) > %2$d, %3$d, %2$d)), LENGTH(%1$s)",
                        name,
                        maxValueBytes,
                        BEGINNING)
                : name;
    }

    /** Writes the rows, whether more rows follow, and the cursor of the last row. */
    private void rows(SqlSession session, JsonGenerator out, CountingStream bytes) throws SQLException, IOException {
        String sql = sql(Stream.concat(table.columns().stream().map(this::selected), order.extraValues().stream())
                        .collect(Collectors.joining(", ")))
                + order.clause() + " LIMIT " + (limit + 1L) + " OFFSET " + offset;
        Optional<String> place = Optional.empty();
        boolean more;
        out.writeArrayFieldStart("rows");
        try (PreparedStatement statement = session.connection().prepareStatement(sql)) {
            bind(statement);
            try (ResultSet rows = statement.executeQuery()) {
                int count = 0;
                while (count++ < limit && bytes.count() <= MAX_BYTES && rows.next()) {
                    place = order.place(writeRow(out, rows));
                }
                more = rows.next();
            }
        }
        out.writeEndArray();
        out.writeBooleanField("more", more);
        out.writeStringField("next", more ? place.orElse(null) : null);
    }

    private List<byte @Nullable []> writeRow(JsonGenerator out, ResultSet rows) throws SQLException, IOException {
        List<byte @Nullable []> row = new ArrayList<>();
        int index = 1;
        out.writeStartArray();
        for (TableStructure.Field column : table.columns()) {
            byte[] value = rows.getBytes(index++);
            long length = mayCut(column) ? rows.getLong(index++) : 0;
            row.add(value);
            if (length > maxValueBytes) {
                out.writeStartObject();
                out.writeFieldName("beginning");
                Values.write(out, column.form(), value);
                out.writeNumberField("bytes", length);
                out.writeEndObject();
            } else {
                Values.write(out, column.form(), value);
            }
        }
        out.writeEndArray();
        for (int extra = order.extraValues().size(); extra > 0; extra--) {
            row.add(rows.getBytes(index++));
        }
        return row;
    }

    /** Writes the total row count. The count is null for a view, and with a filter, which could require a full scan. */
    private void count(SqlSession session, JsonGenerator out) throws SQLException, IOException {
        boolean counts = table.kind().equals("table") && filter.isEmpty();
        boolean exact = counts && table.rows() <= COUNTED_ROWS;
        if (exact) {
            out.writeNumberField(
                    "total",
                    Sql.rows(session.connection(), row -> row.getLong(1), "SELECT COUNT(*) FROM " + table.sqlName())
                            .get(0));
        } else if (counts) {
            out.writeNumberField("total", table.rows());
        } else {
            out.writeNullField("total");
        }
        out.writeBooleanField("estimated", counts && !exact);
    }
}
