package io.shareddb.api.admin;

import java.util.Locale;

/** What a caller may do; each includes those before it, but for {@link #SECRETS}. */
public enum Scope {
    /** Whatever needs no login. */
    NONE,
    /** Read secrets, and nothing else: for applications. */
    SECRETS,
    /** Look at everything but secrets, the history and the audit log. */
    READ,
    /** Write data. Each database account may do that here, as far as the database lets it. */
    WRITE,
    /** Change the state of nodes, end sessions. */
    OPERATE,
    /** Change settings, members, tokens and secrets, and read these. */
    ADMIN;

    public boolean includes(Scope other) {
        return other == SECRETS ? this == SECRETS || this == ADMIN : compareTo(other) >= 0;
    }

    /** As the API writes it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
