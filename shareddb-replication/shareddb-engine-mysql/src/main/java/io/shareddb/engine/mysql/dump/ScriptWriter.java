package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.mysql.dump.SchemaObject.Kind;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes a script whose delimiter is random. The authors of its names, rows and definitions cannot know that delimiter,
 * so {@link SqlScript} splits the script without reading any SQL. Not thread-safe.
 *
 * <p>The engine's client does read the SQL, and runs any command or second statement that it finds there. A definition
 * that the client could misread is therefore written in hexadecimal, in the comment of a statement that fails.
 */
public final class ScriptWriter implements StatementBatch.Target {
    /** The form of the delimiter. Clients accept at most 15 characters. */
    static final Pattern DELIMITER = Pattern.compile(";[0-9a-z]{14}");

    static final String ENCODED = "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT="
            + "'Only Shared DB can load this definition safely. Use --force to skip it.' -- ";

    private final OutputStream out;
    private final String delimiter = new SecureRandom()
            .ints(14, 0, Character.MAX_RADIX)
            .mapToObj(digit -> Integer.toString(digit, Character.MAX_RADIX))
            .collect(Collectors.joining("", ";", "\n"));
    private boolean started;

    /** Creates a writer that appends to {@code out}, which stays the caller's. */
    public ScriptWriter(OutputStream out) {
        this.out = out;
    }

    @Override
    public void accept(Spool statement) throws IOException {
        write("");
        statement.writeTo(out);
        write(delimiter);
    }

    public void writeStatement(String sql) throws IOException {
        write(sql + delimiter);
    }

    /** Selects a database. With a space, {@code USE} is a client command, which has its own rules for quotes. */
    void writeUse(String database) throws IOException {
        writeStatement((database.matches("[\\w-]+") ? "USE " : "USE") + Quoting.identifier(database));
    }

    /**
     * Writes the statements that create a database, or that replace any other object.
     *
     * @param oneStatement whether the definition is known to be one statement
     */
    public void writeDefinition(SchemaObject object, boolean oneStatement) throws IOException {
        writeStatement("\n" + Schema.SETTINGS);
        if (object.kind() == Kind.DATABASE) {
            writeText(object, object.sql().replaceFirst("DATABASE", "DATABASE IF NOT EXISTS"), oneStatement);
            return;
        }
        writeUse(object.database());
        if (!object.settings().equals(Schema.SETTINGS)) {
            writeStatement(object.settings());
        }
        writeText(object, "DROP " + object.kind().keyword() + " IF EXISTS " + Quoting.identifier(object.name()), true);
        writeText(object, object.sql(), oneStatement);
    }

    private void writeText(SchemaObject object, String sql, boolean oneStatement) throws IOException {
        byte[] bytes = ProgramCharsets.encode(object.settings(), sql);
        if (oneStatement && DefinitionScanner.isSafeForClients(object, bytes)) {
            out.write(bytes);
        } else {
            write(ENCODED + HexFormat.of().formatHex(bytes));
        }
        writeStatement("\n"); // The text may end with a comment.
    }

    private void write(String text) throws IOException {
        out.write((started ? text : "DELIMITER " + delimiter + text).getBytes(StandardCharsets.UTF_8));
        started = true;
    }
}
