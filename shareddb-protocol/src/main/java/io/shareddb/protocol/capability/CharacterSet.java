package io.shareddb.protocol.capability;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A character set of MySQL and MariaDB. It converts text exactly as the engines do, whose tables differ from Java's.
 * Immutable.
 */
public final class CharacterSet {
    /** The character set {@code utf8mb4}, which also stands in for {@code binary} and for unknown names. */
    public static final CharacterSet UTF8 = new CharacterSet("utf8mb4", StandardCharsets.UTF_8);

    private static final Set<String> MULTI_BYTE =
            Set.of("big5", "cp932", "eucjpms", "euckr", "gb18030", "gb2312", "gbk", "sjis", "ujis");
    private static final Map<String, CharacterSet> BY_NAME = new HashMap<>();
    private static final Map<Integer, CharacterSet> BY_COLLATION = new HashMap<>();

    static {
        try (InputStream table = Objects.requireNonNull(CharacterSet.class.getResourceAsStream("character-sets.txt"))) {
            String text = new String(table.readAllBytes(), StandardCharsets.US_ASCII).replaceAll("\\R +", " ");
            text.lines().filter(line -> !line.startsWith("#")).forEach(line -> register(line.split(" ", -1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final String name;
    private final Charset closest;
    private final Map<Long, Character> exceptions = new HashMap<>();
    private final Map<Character, Long> exceptionCodes = new HashMap<>();

    private CharacterSet(String name, Charset closest) {
        this.name = name;
        this.closest = closest;
    }

    private static void register(String[] fields) {
        CharacterSet set = new CharacterSet(
                fields[0], Charset.isSupported(fields[1]) ? Charset.forName(fields[1]) : StandardCharsets.US_ASCII);
        BY_NAME.put(set.name, set);
        for (String ids : fields[2].split(",", -1)) {
            String[] range = ids.split("-", -1);
            for (int id = Integer.parseInt(range[0]); id <= Integer.parseInt(range[range.length - 1]); id++) {
                BY_COLLATION.put(id, set);
            }
        }
        for (int i = 3; i < fields.length; i++) {
            String[] parts = fields[i].split("[-=]", -1);
            int character = Integer.parseInt(parts[parts.length - 1], 16);
            long last = Long.parseLong(parts[parts.length - 2], 16);
            for (long code = Long.parseLong(parts[0], 16); code <= last; code++) {
                if (!set.isEucJp() || ((code & 0xff) >= 0xa1 && (code & 0xff) <= 0xfe)) {
                    set.exceptions.put(code, (char) character);
                    set.exceptionCodes.put((char) character, code);
                    character += character == '?' ? 0 : 1;
                }
            }
        }
    }

    /** Returns the character set with the engine's {@code name}, such as {@code latin1}. */
    public static CharacterSet named(String name) {
        return BY_NAME.getOrDefault(name, UTF8);
    }

    /** Returns the character set of the collation {@code id}. */
    public static CharacterSet ofCollation(int id) {
        return BY_COLLATION.getOrDefault(id >> 10 == 1 ? id - 1024 : id, UTF8); // MariaDB adds 1024 for NO PAD.
    }

    public String name() {
        return name;
    }

    /** Returns the most similar Java character set. */
    public Charset closest() {
        return closest;
    }

    /** Converts text to Unicode. A character without a Unicode form becomes {@code ?}, as in a result set. */
    public String decode(byte[] bytes) {
        if (isUnicode()) {
            return new String(bytes, closest);
        }
        StringBuilder text = new StringBuilder(bytes.length);
        int position = 0;
        while (position < bytes.length) {
            int length = Math.min(lengthAt(bytes, position), bytes.length - position);
            long code = 0;
            for (int i = 0; i < length; i++) {
                code = code << Byte.SIZE | Byte.toUnsignedInt(bytes[position + i]);
            }
            Character known = exceptions.getOrDefault(code, code < 0x80 ? Character.valueOf((char) code) : null);
            String character = known == null ? new String(bytes, position, length, closest) : known.toString();
            text.append(known == null && isUnmapped(character) ? "?" : character);
            position += length;
        }
        return text.toString();
    }

    /** Converts {@code text} to this character set, or returns empty if the set lacks one of its characters. */
    public Optional<byte[]> encode(String text) {
        if (isUnicode()) {
            return Optional.of(text.getBytes(closest));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(character -> {
            Long code = character < 0x80 || character > 0xffff ? null : exceptionCodes.get((char) character);
            bytes.writeBytes(
                    code == null
                            ? Character.toString(character).getBytes(closest)
                            : HexFormat.of().parseHex(Long.toHexString(code)));
        });
        return Optional.of(bytes.toByteArray())
                .filter(encoded -> decode(encoded).equals(text));
    }

    private boolean isUnicode() {
        return closest.name().startsWith("UTF-");
    }

    private boolean isEucJp() {
        return name.equals("ujis") || name.equals("eucjpms");
    }

    /** Java maps the user-defined areas of two character sets to private code points, and the engines do not. */
    private boolean isUnmapped(String character) {
        return character.indexOf(0xfffd) >= 0
                || ((name.equals("gbk") || name.equals("euckr"))
                        && Character.getType(character.charAt(0)) == Character.PRIVATE_USE);
    }

    /** Returns the number of bytes of the character that starts at {@code position}. */
    private int lengthAt(byte[] bytes, int position) {
        int first = Byte.toUnsignedInt(bytes[position]);
        if (first < 0x80 || !MULTI_BYTE.contains(name)) {
            return 1;
        }
        return switch (name) {
            case "sjis", "cp932" -> first >= 0xa1 && first <= 0xdf ? 1 : 2;
            case "gb18030" -> position + 1 < bytes.length && Character.isDigit(bytes[position + 1]) ? 4 : 2;
            default -> isEucJp() && first == 0x8f ? 3 : 2;
        };
    }
}
