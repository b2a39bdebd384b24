package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The {@code INSERT} statements of a backup that were kept in a temporary file, and not executed on the scratch engine.
 * A restore executes them on the cluster, so that their rows are loaded only once. Not thread-safe.
 */
public final class WithheldRows implements AutoCloseable {
    private final Spool statements; // Each statement follows its length.
    private final Map<String, Section> sections = new HashMap<>(); // By the quoted name of the table.

    /** The range of {@link #statements} that belongs to one table. */
    private record Section(TableChecksum checksum, long start, long end) {}

    /** Executes a statement that consists of the first {@code length} bytes of {@code sql}. */
    @FunctionalInterface
    public interface Executor {
        void execute(InputStream sql, long length) throws IOException;
    }

    public WithheldRows(Path directory) {
        this.statements = new Spool(directory);
    }

    /** Stores a statement. The statements of a table must be consecutive, as they are in a backup. */
    void add(TableChecksum table, Spool statement) throws IOException {
        long start = statements.size();
        Section earlier = sections.get(quotedName(table));
        if (earlier != null && earlier.end() != start) {
            throw new DumpException("the rows of " + quotedName(table) + " are mixed with those of another table");
        }
        statements.write(
                ByteBuffer.allocate(Long.BYTES).putLong(statement.size()).array());
        statement.writeTo(statements);
        sections.put(
                quotedName(table), new Section(table, earlier == null ? start : earlier.start(), statements.size()));
    }

    static String quotedName(TableChecksum table) {
        return Quoting.identifier(table.database()) + "." + Quoting.identifier(table.name());
    }

    public boolean contains(TableChecksum table) {
        return sections.containsKey(quotedName(table));
    }

    /** Returns the manifest's entry for a table whose rows are withheld, and empty for any other object. */
    public Optional<TableChecksum> find(SchemaObject object) {
        return Optional.ofNullable(sections.get(object.quoted()))
                .filter(section -> object.kind() == SchemaObject.Kind.TABLE)
                .map(Section::checksum);
    }

    /** Passes the statements of a table to {@code executor}. They name the table without its database. */
    public void replay(SchemaObject table, Executor executor, TaskContext taskContext) throws IOException {
        Section section = Objects.requireNonNull(sections.get(table.quoted()));
        for (long offset = section.start(); offset < section.end(); ) {
            taskContext.report(
                    "writing " + table.database() + "." + table.name(),
                    offset - section.start(),
                    section.end() - section.start());
            InputStream in = statements.read(offset);
            long length = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getLong();
            executor.execute(in, length);
            offset += Long.BYTES + length;
        }
    }

    @Override
    public void close() throws IOException {
        statements.close();
    }
}
