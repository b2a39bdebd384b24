package io.shareddb.engine.snapshot;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * One frame of a snapshot. Strings are {@code u32 length | UTF-8}, lists are {@code u32 count | items}, and integers
 * are big endian.
 *
 * @see SnapshotWriter
 */
public sealed interface SnapshotFrame {
    /**
     * The first frame of a snapshot.
     *
     * @param family the name of the engine's {@link io.shareddb.engine.EngineFamily}
     * @param engineVersion the version of the source engine
     * @param position the exact position of the snapshot, in the text format of the flavor
     * @param estimatedBytes the engine's estimate of the total size of all tables
     */
    record Header(String family, String engineVersion, String position, long estimatedBytes) implements SnapshotFrame {}

    /**
     * Invalidates all earlier frames, because the schema changed while the snapshot was taken. A new header follows.
     */
    record Restart(String reason) implements SnapshotFrame {}

    /**
     * An SQL statement to execute.
     *
     * @param kind the kind of object. Views and grants may refer to views that come later in the snapshot, and a view
     *     needs the grants of its definer.
     * @param name the name of the created object, for messages
     * @param database the default database, or empty
     * @param sqlMode the SQL mode of the session
     * @param charset the {@code character_set_client} for the engine to store with the object, or empty
     * @param collation the {@code collation_connection} for the engine to store with the object, or empty
     */
    record Statement(
            Kind kind, String name, String database, String sqlMode, String charset, String collation, String sql)
            implements SnapshotFrame {
        /** The kind of object that a statement creates. The constants are serialized by name. */
        public enum Kind {
            DATABASE,
            SEQUENCE,
            TABLE,
            VIEW,
            GRANT,
            TRIGGER,
            OTHER
        }
    }

    /**
     * The start of a table. Its rows follow up to its {@link TableEnd}, interleaved with the rows of other tables.
     *
     * @param id identifies the table in the row frames of this snapshot
     * @param size the estimated size of the table
     * @param columns the quoted names of the columns that have values
     * @param conversions the conversion for each column's values: empty for none, or an expression with {@code ?} in
     *     place of the value
     */
    record Table(int id, String database, String name, TableSize size, List<String> columns, List<String> conversions)
            implements SnapshotFrame {
        public Table {
            columns = List.copyOf(columns);
            conversions = List.copyOf(conversions);
            if (columns.size() != conversions.size()) {
                throw new IllegalArgumentException(
                        "conversions: " + conversions.size() + " (expected: " + columns.size() + ")");
            }
        }
    }

    /**
     * The next chunk of a table's rows. A value may span several chunks.
     *
     * @param table the table's id
     * @param count the number of rows that end in this chunk
     * @param values {@code u32 length + 1 | bytes} for each row and column; a length field of 0 means NULL
     */
    record Rows(int table, int count, ByteBuffer values) implements SnapshotFrame {}

    /**
     * The end of a table's rows.
     *
     * @param table the table's id
     * @param rows the total number of rows in the table
     */
    record TableEnd(int table, long rows) implements SnapshotFrame {}

    /** The last frame of a snapshot. A snapshot without this frame is incomplete. */
    record End(long rows) implements SnapshotFrame {}

    /** Writes {@code u8 type}, followed by the fields in order. */
    static void write(SnapshotFrame frame, DataOutputStream out) throws IOException {
        switch (frame) {
            case Header header -> {
                out.writeByte(1);
                writeStrings(out, header.family(), header.engineVersion(), header.position());
                out.writeLong(header.estimatedBytes());
            }
            case Restart restart -> {
                out.writeByte(2);
                writeStrings(out, restart.reason());
            }
            case Statement statement -> {
                out.writeByte(3);
                writeStrings(
                        out,
                        statement.kind().name(),
                        statement.name(),
                        statement.database(),
                        statement.sqlMode(),
                        statement.charset(),
                        statement.collation(),
                        statement.sql());
            }
            case Table table -> {
                out.writeByte(4);
                out.writeInt(table.id());
                writeStrings(out, table.database(), table.name());
                out.writeLong(table.size().rows());
                out.writeLong(table.size().bytes());
                out.writeInt(table.columns().size());
                writeStrings(out, table.columns().toArray(String[]::new));
                writeStrings(out, table.conversions().toArray(String[]::new));
            }
            case Rows rows -> {
                out.writeByte(5);
                out.writeInt(rows.table());
                out.writeInt(rows.count());
                ByteBuffer values = rows.values().duplicate();
                byte[] bytes = new byte[values.remaining()];
                values.get(bytes);
                out.write(bytes);
            }
            case TableEnd end -> {
                out.writeByte(6);
                out.writeInt(end.table());
                out.writeLong(end.rows());
            }
            case End end -> {
                out.writeByte(7);
                out.writeLong(end.rows());
            }
        }
    }

    /** Reads a frame in the format of {@link #write}. */
    static SnapshotFrame read(DataInputStream in) throws IOException {
        int type = in.readUnsignedByte();
        return switch (type) {
            case 1 -> new Header(readString(in), readString(in), readString(in), in.readLong());
            case 2 -> new Restart(readString(in));
            case 3 ->
                new Statement(
                        parseKind(readString(in)),
                        readString(in),
                        readString(in),
                        readString(in),
                        readString(in),
                        readString(in),
                        readString(in));
            case 4 -> {
                int id = in.readInt();
                String database = readString(in);
                String name = readString(in);
                TableSize size = new TableSize(in.readLong(), in.readLong());
                int count = in.readInt();
                yield new Table(id, database, name, size, readStrings(in, count), readStrings(in, count));
            }
            case 5 -> new Rows(in.readInt(), in.readInt(), ByteBuffer.wrap(in.readAllBytes()));
            case 6 -> new TableEnd(in.readInt(), in.readLong());
            case 7 -> new End(in.readLong());
            default -> throw new SnapshotFormatException("frame type " + type + " (expected: 1 to 7)");
        };
    }

    private static Statement.Kind parseKind(String name) throws IOException {
        try {
            return Statement.Kind.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new SnapshotFormatException("unknown statement kind: " + name, e);
        }
    }

    private static void writeStrings(DataOutputStream out, String... texts) throws IOException {
        for (String text : texts) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    private static String readString(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new SnapshotFormatException("string of " + length + " bytes (expected: 0 to " + in.available() + ")");
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }

    private static List<String> readStrings(DataInputStream in, int count) throws IOException {
        if (count < 0 || count > in.available()) {
            throw new SnapshotFormatException("list size: " + count + " (expected: 0 to " + in.available() + ")");
        }
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            texts.add(readString(in));
        }
        return texts;
    }
}
