package io.shareddb.api.v1.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.shareddb.engine.mysql.changes.ChangeDecoder;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the records of one change stream, as server-sent events or as newline-delimited JSON. Not thread-safe. */
final class ChangeWriter implements ChangeDecoder.Listener {
    private static final JsonFactory JSON = new JsonFactory();
    private static final long LARGEST_NUMBER = 1L << 53;

    /**
     * The maximum total number of columns in the schema cache. Above it, the cache is cleared and schemas are sent
     * again.
     */
    private static final int MAX_COLUMNS = 5_000;

    private final JsonGenerator json;
    private final boolean events;
    private final Map<List<String>, TableMapEvent> schemas = new HashMap<>();
    private int columns;
    private long seq;
    private @Nullable TransactionRecord unannounced;

    /**
     * Creates a writer.
     *
     * @param events true for server-sent events, false for newline-delimited JSON
     */
    ChangeWriter(OutputStream out, boolean events) throws IOException {
        this.json = JSON.createGenerator(out).setRootValueSeparator(null);
        this.events = events;
    }

    /**
     * Starts a transaction. The begin record is deferred until the first change, so a transaction without selected
     * changes produces no output.
     */
    void begin(TransactionRecord transaction) {
        seq = transaction.seq();
        unannounced = transaction;
    }

    void commit(boolean prepared) throws IOException {
        if (unannounced == null) {
            open("commit");
            if (prepared) {
                json.writeBooleanField("prepared", true);
            }
            close(true);
        }
        unannounced = null;
    }

    /**
     * Writes and flushes a record of {@code type} which reports that all transactions up to {@code reached} have been
     * sent.
     */
    void progress(String type, long reached) throws IOException {
        seq = reached;
        open(type);
        close(true);
        flush();
    }

    void flush() throws IOException {
        json.flush();
    }

    @Override
    public void row(TableMapEvent table, RowsEvent.Change change) throws IOException {
        TableMapEvent known = schemas.put(List.of(table.database(), table.table()), table);
        if (known == null
                || !known.columns().equals(table.columns())
                || !known.key().equals(table.key())) {
            schema(table);
        }
        open(change.kind().name().toLowerCase(Locale.ROOT));
        name(table);
        image("before", table, change.before());
        image("after", table, change.after());
        close(false);
    }

    private void schema(TableMapEvent table) throws IOException {
        open("schema");
        name(table);
        json.writeArrayFieldStart("columns");
        for (int i = 0; i < table.columns().size(); i++) {
            json.writeStartObject();
            json.writeStringField("name", columnName(table, i));
            json.writeStringField("type", ColumnTypeName.of(table.columns().get(i)));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("key");
        for (int column : table.key()) {
            json.writeString(columnName(table, column));
        }
        json.writeEndArray();
        close(false);
        columns += table.columns().size();
        if (columns > MAX_COLUMNS) {
            schemas.clear();
            columns = 0;
        }
    }

    private static String columnName(TableMapEvent table, int column) {
        String name = table.columns().get(column).name();
        return name.isEmpty() ? "column " + (column + 1) : name;
    }

    private void image(String field, TableMapEvent table, @Nullable List<@Nullable Object> values) throws IOException {
        if (values == null) {
            return;
        }
        json.writeObjectFieldStart(field);
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) != RowValue.ABSENT) {
                json.writeFieldName(columnName(table, i));
                value(values.get(i));
            }
        }
        json.writeEndObject();
    }

    /** Writes a column value. As elsewhere in the API, numbers that JavaScript would round become strings. */
    private void value(@Nullable Object value) throws IOException {
        if (value instanceof Bytes bytes) {
            json.writeStartObject();
            json.writeBinaryField("base64", bytes.toByteArray());
            json.writeEndObject();
        } else if (value instanceof BigDecimal number) {
            json.writeString(number.toPlainString());
        } else if (value instanceof BigInteger
                || (value instanceof Long whole && (whole > LARGEST_NUMBER || whole < -LARGEST_NUMBER))) {
            json.writeString(String.valueOf(value));
        } else {
            json.writeObject(value);
        }
    }

    @Override
    public void statement(LoggedSql statement) throws IOException {
        open("statement");
        json.writeStringField("database", statement.database());
        json.writeStringField("sql", statement.withoutPasswords());
        close(false);
    }

    @Override
    public void omitted(@Nullable TableMapEvent table, String reason) throws IOException {
        open("omitted");
        if (table != null) {
            name(table);
        }
        json.writeStringField("reason", reason);
        close(false);
    }

    private void name(TableMapEvent table) throws IOException {
        json.writeStringField("database", table.database());
        json.writeStringField("table", table.table());
    }

    private void open(String type) throws IOException {
        TransactionRecord transaction = unannounced;
        if (transaction != null) {
            unannounced = null;
            open("begin");
            json.writeStringField(
                    "at", Instant.ofEpochMilli(transaction.timestampMillis()).toString());
            json.writeStringField("gtid", transaction.gtid().text());
            close(false);
        }
        if (events) {
            json.writeRaw("data: ");
        }
        json.writeStartObject();
        json.writeStringField("type", type);
        json.writeStringField("seq", Long.toString(seq));
    }

    /**
     * Finishes the current record.
     *
     * @param resumable whether a reader that has received this record can resume with the next transaction
     */
    private void close(boolean resumable) throws IOException {
        json.writeEndObject();
        json.writeRaw('\n');
        if (events) {
            json.writeRaw(resumable ? "id: " + seq + "\n\n" : "\n");
        }
    }
}
