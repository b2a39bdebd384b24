package io.shareddb.engine.spi;

/** The most demanding of the resource limits that an engine attaches to a connection at its login. */
public enum AccountLimits {
    NONE,

    /** The account has its own limit for the duration of a statement. */
    STATEMENT_TIME,

    /** The engine counts the account's logins, queries or updates per hour. */
    HOURLY
}
