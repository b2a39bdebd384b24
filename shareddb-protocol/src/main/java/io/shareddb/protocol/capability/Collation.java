package io.shareddb.protocol.capability;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Collation ids and their character sets. A client selects its collation by id at login, and each column carries its
 * own id.
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_character_set.html">manual</a>
 */
public final class Collation {
    /** Full UTF-8, supported by every server since 5.5. */
    public static final int UTF8MB4_GENERAL_CI = 45;
    /** The collation of binary strings and of numeric and temporal columns. */
    public static final int BINARY = 63;

    private Collation() {}

    /** Returns the Java character set for SQL text on a connection with collation {@code id}. */
    public static Charset charset(int id) {
        Charset closest = CharacterSet.ofCollation(id).closest();
        if (id == BINARY) {
            return StandardCharsets.ISO_8859_1; // One character per byte, so that no data is lost.
        }
        return closest.name().startsWith("UTF-") ? StandardCharsets.UTF_8 : closest; // Clients cannot use UTF-16.
    }
}
