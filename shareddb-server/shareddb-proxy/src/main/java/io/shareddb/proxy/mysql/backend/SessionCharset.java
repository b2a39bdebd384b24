package io.shareddb.proxy.mysql.backend;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Maps the engines' character set names to Java's, to encode the few identifiers that the proxy itself sends. */
final class SessionCharset {
    private SessionCharset() {}

    /**
     * Returns the Java character set for an engine's character set.
     *
     * @param name a value of {@code character_set_client}
     * @return the equivalent character set, or UTF-8 if Java has none
     */
    static Charset of(String name) {
        String javaName =
                switch (name) {
                    case "utf8mb3", "utf8mb4" -> "UTF-8";
                    case "latin1" -> "windows-1252"; // The engines' latin1 is really this code page.
                    case "latin7" -> "ISO-8859-13";
                    case "koi8r" -> "KOI8-R";
                    case "koi8u" -> "KOI8-U";
                    case "ujis", "eucjpms" -> "EUC-JP";
                    case "cp932" -> "windows-31j";
                    case "binary" -> "UTF-8"; // The engine takes the bytes as it stores identifiers.
                    default -> name;
                };
        try {
            return Charset.forName(javaName);
        } catch (IllegalArgumentException e) { // Java has no character set with this name.
            return StandardCharsets.UTF_8;
        }
    }
}
