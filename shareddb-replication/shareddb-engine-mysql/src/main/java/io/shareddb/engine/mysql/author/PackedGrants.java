package io.shareddb.engine.mysql.author;

import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** Stores lines of {@code SHOW GRANTS} in few bytes: separated by NUL, and deflated with a dictionary. Stateless. */
final class PackedGrants {
    private static final String SEPARATOR = "\0";

    /** The privileges in the order in which the engines print them. Stored entries depend on this exact text. */
    private static final byte[] DICTIONARY = ("REVOKE FROM a\0GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP,"
                    + " RELOAD, SHUTDOWN, PROCESS, FILE, REFERENCES, INDEX, ALTER, SHOW DATABASES, SUPER,"
                    + " CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, REPLICATION SLAVE, REPLICATION CLIENT,"
                    + " BINLOG MONITOR, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, CREATE USER, EVENT,"
                    + " TRIGGER, CREATE TABLESPACE, DELETE HISTORY, SHOW CREATE ROUTINE ON *.* TO a"
                    + " WITH GRANT OPTION\0GRANT ALL PRIVILEGES ON ``.* TO a")
            .getBytes(StandardCharsets.UTF_8);

    private PackedGrants() {}

    /** Returns the packed lines, or empty if they need more than {@code maxBytes}. */
    static Optional<byte[]> pack(List<String> lines, int maxBytes) {
        try (Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, /* nowrap= */ true)) {
            deflater.setDictionary(DICTIONARY);
            deflater.setInput(String.join(SEPARATOR, lines).getBytes(StandardCharsets.UTF_8));
            deflater.finish();
            byte[] packed = new byte[maxBytes];
            int length = deflater.deflate(packed);
            return deflater.finished() ? Optional.of(Arrays.copyOf(packed, length)) : Optional.empty();
        }
    }

    static List<String> unpack(byte[] packed) {
        try (Inflater inflater = new Inflater(/* nowrap= */ true);
                InputStream in = new InflaterInputStream(new ByteArrayInputStream(packed), inflater)) {
            inflater.setDictionary(DICTIONARY);
            return List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split(SEPARATOR, -1));
        } catch (IOException e) {
            throw new MalformedPacketException("the privileges of a statement are unreadable: " + e.getMessage());
        }
    }
}
