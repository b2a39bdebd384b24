package io.shareddb.api.v1.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.history.changes.ChangeStream.Column;
import io.shareddb.engine.history.changes.ChangeStream.Table;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the records of one change stream, as server-sent events or as newline-delimited JSON. Not thread-safe. */
final class ChangeWriter implements ChangeStream.Listener {
    private static final JsonFactory JSON = new JsonFactory();

    private final JsonGenerator json;
    private final boolean serverSentEvents;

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
    public void onSchema(Table table, List<Column> columns, List<String> key) throws IOException {
        startRecord("schema");
        writeTableName(table);
        json.writeArrayFieldStart("columns");
        for (Column column : columns) {
            json.writeStartObject();
            json.writeStringField("name", column.name());
            json.writeStringField("type", column.type());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("key");
        for (String column : key) {
            json.writeString(column);
        }
        json.writeEndArray();
        endRecord(false);
    }

    @Override
    public void onRow(
            Table table, @Nullable Map<String, @Nullable Object> before, @Nullable Map<String, @Nullable Object> after)
            throws IOException {
        startRecord(ChangeView.kindOf(before, after));
        writeTableName(table);
        writeRowImage("before", before);
        writeRowImage("after", after);
        endRecord(false);
    }

    private void writeRowImage(String field, @Nullable Map<String, @Nullable Object> values) throws IOException {
        if (values == null) {
            return;
        }
        json.writeObjectFieldStart(field);
        for (var column : values.entrySet()) {
            json.writeFieldName(column.getKey());
            writeValue(column.getValue());
        }
        json.writeEndObject();
    }

    private void writeValue(@Nullable Object value) throws IOException {
        if (value instanceof byte[] bytes) { // Encodes the value in pieces, because it may be large.
            json.writeStartObject();
            json.writeBinaryField("base64", bytes);
            json.writeEndObject();
        } else {
            json.writeObject(ChangeView.toJsonValue(value));
        }
    }

    @Override
    public void onStatement(String database, String sql) throws IOException {
        startRecord("statement");
        json.writeStringField("database", database);
        json.writeStringField("sql", sql);
        endRecord(false);
    }

    @Override
    public void onOmitted(@Nullable Table table, String reason) throws IOException {
        startRecord("omitted");
        if (table != null) {
            writeTableName(table);
        }
        json.writeStringField("reason", reason);
        endRecord(false);
    }

    private void writeTableName(Table table) throws IOException {
        json.writeStringField("database", table.database());
        json.writeStringField("table", table.name());
    }

    private void startRecord(String type) throws IOException {
        TransactionRecord transaction = pendingBegin;
        if (transaction != null) {
            pendingBegin = null;
            startRecord("begin");
            json.writeStringField(
                    "at", Instant.ofEpochMilli(transaction.timestampMillis()).toString());
            json.writeStringField("transactionId", transaction.transactionId().text());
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
