package io.shareddb.engine.mysql.sql;

import java.util.Locale;
import java.util.regex.Pattern;

/** Compares names whose letter case and character set are not known. Different names may get one key. Stateless. */
public final class NameKey {
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]+");

    private NameKey() {}

    /** In lower case, with one question mark for each run of characters beyond ASCII. */
    public static String of(String name) {
        return BEYOND_ASCII.matcher(name).replaceAll("?").toLowerCase(Locale.ROOT);
    }

    /** Of an object in a database. */
    public static String of(String database, String name) {
        return of(database + "." + name);
    }
}
