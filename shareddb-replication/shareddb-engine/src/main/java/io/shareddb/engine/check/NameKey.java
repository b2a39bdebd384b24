package io.shareddb.engine.check;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Creates comparison keys for names whose letter case and character set are unknown. Different names may have the same
 * key. Stateless.
 */
public final class NameKey {
    private static final Pattern NON_ASCII = Pattern.compile("[^\\x00-\\x7f]+");

    private NameKey() {}

    /** Returns {@code name} in lower case, with each run of non-ASCII characters replaced by one question mark. */
    public static String of(String name) {
        return NON_ASCII.matcher(name).replaceAll("?").toLowerCase(Locale.ROOT);
    }

    /** Returns the key of the object {@code name} in {@code database}. */
    public static String of(String database, String name) {
        return of(database + "." + name);
    }
}
