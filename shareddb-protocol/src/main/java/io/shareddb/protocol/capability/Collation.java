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
    /** The default of old clients. */
    public static final int LATIN1_SWEDISH_CI = 8;
    /** UTF-8 with at most three bytes per character. */
    public static final int UTF8MB3_GENERAL_CI = 33;
    /** Full UTF-8, supported by every server since 5.5. */
    public static final int UTF8MB4_GENERAL_CI = 45;
    /** The collation of binary strings and of numeric and temporal columns. */
    public static final int BINARY = 63;
    /** The default of MySQL 8 and newer. */
    public static final int UTF8MB4_0900_AI_CI = 255;

    private Collation() {}

    /**
     * Returns the Java character set for SQL text on a connection with collation {@code id}. Unlisted ids map to UTF-8,
     * which is correct for its many language-specific collations and for the names that servers send.
     */
    public static Charset charset(int id) {
        return switch (id) {
            case 63 -> StandardCharsets.ISO_8859_1; // Binary: one character per byte, so that no data is lost.
            case 5, 8, 15, 31, 47, 48, 49, 94 -> charsetOrLatin1("windows-1252"); // MySQL calls this latin1.
            case 11, 65 -> StandardCharsets.US_ASCII;
            case 9, 2, 21, 27, 77 -> charsetOrLatin1("ISO-8859-2");
            case 30, 78 -> charsetOrLatin1("ISO-8859-9");
            case 20, 41, 42, 79 -> charsetOrLatin1("ISO-8859-13");
            case 25, 70 -> charsetOrLatin1("ISO-8859-7");
            case 16, 71 -> charsetOrLatin1("ISO-8859-8");
            case 14, 23, 50, 51, 52 -> charsetOrLatin1("windows-1251");
            case 26, 34, 44, 66, 99 -> charsetOrLatin1("windows-1250");
            case 29, 58, 59 -> charsetOrLatin1("windows-1257");
            case 57, 67 -> charsetOrLatin1("windows-1256");
            case 7, 74 -> charsetOrLatin1("KOI8-R");
            case 22, 75 -> charsetOrLatin1("KOI8-U");
            case 36, 68 -> charsetOrLatin1("IBM866");
            case 40, 81 -> charsetOrLatin1("IBM852");
            case 4, 80 -> charsetOrLatin1("IBM850");
            case 13, 88 -> charsetOrLatin1("Shift_JIS");
            case 95, 96 -> charsetOrLatin1("windows-31j");
            case 12, 91, 97, 98 -> charsetOrLatin1("EUC-JP");
            case 19, 85 -> charsetOrLatin1("EUC-KR");
            case 24, 86 -> charsetOrLatin1("GB2312");
            case 28, 87 -> charsetOrLatin1("GBK");
            case 248, 249, 250 -> charsetOrLatin1("GB18030");
            case 1, 84 -> charsetOrLatin1("Big5");
            case 18, 89 -> charsetOrLatin1("TIS-620");
            default -> StandardCharsets.UTF_8;
        };
    }

    /**
     * Returns the Java character set of stored column values. Unlike {@link #charset}, this includes character sets
     * that a connection cannot use.
     */
    public static Charset columnCharset(int collation) {
        int id = inRange(collation, 1024, 2047) ? collation - 1024 : collation; // MariaDB's NO PAD variants
        if (id == 56 || id == 62) {
            return StandardCharsets.UTF_16LE;
        }
        if (inRange(id, 60, 61) || inRange(id, 160, 183) || inRange(id, 736, 738) || inRange(id, 3072, 3327)) {
            return charsetOrLatin1("UTF-32BE");
        }
        boolean ucs2 =
                id == 35 || id == 90 || inRange(id, 128, 159) || inRange(id, 640, 642) || inRange(id, 2560, 2815);
        boolean utf16 =
                inRange(id, 54, 55) || inRange(id, 101, 124) || inRange(id, 672, 674) || inRange(id, 2816, 3071);
        return ucs2 || utf16 ? StandardCharsets.UTF_16BE : charset(id);
    }

    private static boolean inRange(int id, int first, int last) {
        return id >= first && id <= last;
    }

    /**
     * Returns the named character set. If the Java platform lacks it, returns ISO-8859-1, which preserves the bytes.
     */
    private static Charset charsetOrLatin1(String name) {
        return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.ISO_8859_1;
    }
}
