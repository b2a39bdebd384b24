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
    private static final long MAX_EXACT_INTEGER = 1L << 53;

    /**
     * The maximum total number of columns in the schema cache. Above it, the cache is cleared and schemas are sent
     * again.
     */
    private static final int MAX_CACHED_COLUMNS = 5_000;

    private final JsonGenerator json;
    private final boolean serverSentEvents;
    private final Map<List<String>, TableMapEvent> schemas = new HashMap<>();
    private int cachedColumns;
    private long seq;
    private @Nullable TransactionRecord pendingBegin;

    /**
     * Creates a writer.
     *
     * @param serverSentEvents true for server-sent events, false for newline-delimited JSON
     */
    ChangeWriter(OutputStream out, boolean serverSentEvents) throws IOException {
        this.json = JSON.createGenerator(out).setRootValueSeparator(null);
        this.serverSentEvents = serverSentEvents;
    }

    /**
     * Starts a transaction. The begin record is deferred until the first change, so a transaction without selected
     * changes produces no output.
     */
    void begin(TransactionRecord transaction) {
        seq = transaction.seq();
        pendingBegin = transaction;
    }

    void commit(boolean prepared) throws IOException {
        if (pendingBegin == null) {
            startRecord("commit");
            if (prepared) {
                json.writeBooleanField("prepared", true);
            }
            endRecord(true);
        }
        pendingBegin = null;
    }

    /**
     * Writes and flushes a record of {@code type} which reports that all transactions up to {@code reachedSeq} have
     * been sent.
     */
    void writeProgress(String type, long reachedSeq) throws IOException {
        seq = reachedSeq;
        startRecord(type);
        endRecord(true);
        flush();
    }

    void flush() throws IOException {
        json.flush();
    }

    @Override
    public void onRow(TableMapEvent table, RowsEvent.Change change) throws IOException {
        TableMapEvent cached = schemas.put(List.of(table.database(), table.table()), table);
        if (cached == null
                || !cached.columns().equals(table.columns())
                || !cached.key().equals(table.key())) {
            writeSchema(table);
        }
        startRecord(change.kind().name().toLowerCase(Locale.ROOT));
        writeTableName(table);
        writeRowImage("before", table, change.before());
        writeRowImage("after", table, change.after());
        endRecord(false);
    }

    private void writeSchema(TableMapEvent table) throws IOException {
        startRecord("schema");
        writeTableName(table);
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
        endRecord(false);
        cachedColumns += table.columns().size();
        if (cachedColumns > MAX_CACHED_COLUMNS) {
            schemas.clear();
            cachedColumns = 0;
        }
    }

    private static String columnName(TableMapEvent table, int column) {
        String name = table.columns().get(column).name();
        return name.isEmpty() ? "column " + (column + 1) : name;
    }

    private void writeRowImage(String field, TableMapEvent table, @Nullable List<@Nullable Object> values)
            throws IOException {
        if (values == null) {
            return;
        }
        json.writeObjectFieldStart(field);
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) != RowValue.ABSENT) {
                json.writeFieldName(columnName(table, i));
                writeValue(values.get(i));
            }
        }
        json.writeEndObject();
    }

    /** Writes a column value. As elsewhere in the API, numbers that JavaScript would round become strings. */
    private void writeValue(@Nullable Object value) throws IOException {
        if (value instanceof Bytes bytes) {
            json.writeStartObject();
            json.writeBinaryField("base64", bytes.toByteArray());
            json.writeEndObject();
        } else if (value instanceof BigDecimal number) {
            json.writeString(number.toPlainString());
        } else if (value instanceof BigInteger
                || (value instanceof Long integer && (integer > MAX_EXACT_INTEGER || integer < -MAX_EXACT_INTEGER))) {
            json.writeString(String.valueOf(value));
        } else {
            json.writeObject(value);
        }
    }

    @Override
    public void onStatement(LoggedSql statement) throws IOException {
        startRecord("statement");
        json.writeStringField("database", statement.database());
        json.writeStringField("sql", statement.withoutPasswords());
        endRecord(false);
    }

    @Override
    public void onOmitted(@Nullable TableMapEvent table, String reason) throws IOException {
        startRecord("omitted");
        if (table != null) {
            writeTableName(table);
        }
        json.writeStringField("reason", reason);
        endRecord(false);
    }

    private void writeTableName(TableMapEvent table) throws IOException {
        json.writeStringField("database", table.database());
        json.writeStringField("table", table.table());
    }

    private void startRecord(String type) throws IOException {
        TransactionRecord transaction = pendingBegin;
        if (transaction != null) {
            pendingBegin = null;
            startRecord("begin");
            json.writeStringField(
                    "at", Instant.ofEpochMilli(transaction.timestampMillis()).toString());
            json.writeStringField("gtid", transaction.gtid().text());
            endRecord(false);
        }
        if (serverSentEvents) {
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
    private void endRecord(boolean resumable) throws IOException {
        json.writeEndObject();
        json.writeRaw('\n');
        if (serverSentEvents) {
            json.writeRaw(resumable ? "id: " + seq + "\n\n" : "\n");
        }
    }
}
