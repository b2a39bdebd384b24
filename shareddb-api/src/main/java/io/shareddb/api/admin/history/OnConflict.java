package io.shareddb.api.admin.history;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What becomes of rows that somebody has changed since the transaction that is to be reverted. */
public enum OnConflict {
    /** Nothing at all is reverted. */
    REFUSE,
    /** They stay as they are; the others are reverted. */
    KEEP,
    /** They are reverted as well: the newer change is lost. */
    OVERWRITE;

    public static Optional<OnConflict> of(String text) {
        return Arrays.stream(values())
                .filter(value -> value.name().toLowerCase(Locale.ROOT).equals(text))
                .findFirst();
    }
}
