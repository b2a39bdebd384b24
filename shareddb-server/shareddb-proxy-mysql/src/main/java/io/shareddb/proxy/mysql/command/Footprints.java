package io.shareddb.proxy.mysql.command;

import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.hazard.FootprintParser;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.CharacterSet;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Reads the footprints of a text in a client's character set. Stateless. */
public final class Footprints {
    private Footprints() {}

    /** Parses a text that has one character per byte, and whose trailing bytes may be marked. */
    public static Set<Footprint> parse(
            CharSequence sql, boolean backslashEscapes, String database, CharacterSet charset) {
        return FootprintParser.parse(sql, backslashEscapes, database, name -> decode(name, charset));
    }

    private static String decode(String name, CharacterSet charset) {
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) >= 0x80) {
                return charset.decode(ClientCharset.unmarkTrailingBytes(name).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return name;
    }
}
