package io.shareddb.engine.mysql.relay;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the virtual binlog files that external readers see. No such file is stored. A name contains the sequence number
 * of the file's first transaction, and a position counts the log's bytes from there. Every sequence number therefore
 * names a file, and a file and position mean the same on every node. Stateless.
 */
public final class BinlogFile {
    /** The position of a file's first transaction. */
    public static final int START_POSITION = 4;

    private static final Pattern NAME_PATTERN = Pattern.compile("shareddb\\.(\\d{1,18})");

    private BinlogFile() {}

    /** Returns the name of the file that starts with transaction {@code seq}. */
    public static String name(long seq) {
        return String.format(Locale.ROOT, "shareddb.%012d", seq);
    }

    /** Returns the sequence number of a file's first transaction, or empty if the name is not in this format. */
    static OptionalLong firstSeq(String name) {
        Matcher matcher = NAME_PATTERN.matcher(name);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }
}
