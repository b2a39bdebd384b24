package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.EngineException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client character sets in which stored programs are recreated. The engine records the character set of the session
 * that created a program but shows the text as UTF-8, so a restore converts the text back.
 *
 * <p>{@link #JAVA_NAMES} contains the single-byte character sets that Java and the engines map identically. A program
 * in any other character set is created as UTF-8 unless it is plain ASCII.
 */
public final class ProgramCharsets {
    private static final Pattern CLIENT_CHARSET = Pattern.compile("character_set_client='(\\w+)'");
    private static final Map<String, String> JAVA_NAMES = Map.ofEntries(
            Map.entry("latin1", "windows-1252"),
            Map.entry("latin2", "ISO-8859-2"),
            Map.entry("latin5", "ISO-8859-9"),
            Map.entry("latin7", "ISO-8859-13"),
            Map.entry("cp1250", "windows-1250"),
            Map.entry("cp1251", "windows-1251"),
            Map.entry("cp1257", "windows-1257"),
            Map.entry("cp850", "IBM850"),
            Map.entry("cp852", "IBM852"),
            Map.entry("koi8r", "KOI8-R"));

    private ProgramCharsets() {}

    /** Returns whether {@code sql} can be sent in the engine's character set {@code name}. */
    static boolean canEncode(String name, String sql) {
        return name.startsWith("utf8")
                || javaCharset(name)
                        .orElse(StandardCharsets.US_ASCII)
                        .newEncoder()
                        .canEncode(sql);
    }

    /**
     * Encodes {@code sql} for a session that has executed {@code settings}.
     *
     * @param settings as in {@link SchemaObject#settings}
     * @throws EngineException if the session's character set lacks a character of {@code sql}
     */
    public static byte[] encode(String settings, String sql) {
        Matcher client = CLIENT_CHARSET.matcher(settings);
        Charset charset =
                client.find() ? javaCharset(client.group(1)).orElse(StandardCharsets.UTF_8) : StandardCharsets.UTF_8;
        if (!charset.equals(StandardCharsets.UTF_8) && !charset.newEncoder().canEncode(sql)) {
            throw new EngineException("a definition cannot be written in its character set " + client.group(1));
        }
        return sql.getBytes(charset);
    }

    private static Optional<Charset> javaCharset(String name) {
        return Optional.ofNullable(JAVA_NAMES.get(name)).map(Charset::forName);
    }
}
