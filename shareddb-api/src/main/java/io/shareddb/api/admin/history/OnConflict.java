package io.shareddb.api.admin.history;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The policy for rows that were changed again after the transaction that is being undone. */
public enum OnConflict {
    /** Refuses the entire undo. */
    REFUSE,
    /** Keeps the conflicting rows and undoes the changes to all other rows. */
    KEEP,
    /** Undoes the changes to the conflicting rows too, which discards the later changes. */
    OVERWRITE;

    public static Optional<OnConflict> of(String text) {
        return Arrays.stream(values())
                .filter(value -> value.name().toLowerCase(Locale.ROOT).equals(text))
                .findFirst();
    }
}
