package io.shareddb.engine.spi;

/** The most demanding of the resource limits that an engine attaches to a connection at its login. */
public enum AccountLimits {
    NONE,

    /** The account has its own limit for the duration of a statement. */
    STATEMENT_TIME,

    /** The engine blocks the account after several wrong passwords. */
    PASSWORD_ERRORS,
    /** The engine counts the account's logins, queries or updates per hour. */
    HOURLY;

    /** Returns whether one engine must see every login to the account, whether its password is right or wrong. */
    public boolean concernsLogins() {
        return this == PASSWORD_ERRORS || this == HOURLY;
    }

    /** Returns the more demanding of the two limits. */
    public AccountLimits and(AccountLimits other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
