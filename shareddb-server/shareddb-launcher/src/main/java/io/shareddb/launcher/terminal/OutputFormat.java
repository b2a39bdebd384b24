package io.shareddb.launcher.terminal;

/** The output format of a command. The constant names are the values of {@code --output}. */
public enum OutputFormat {
    /** A human-readable table. */
    table,
    /** The JSON response of the API. */
    json,
    /** Comma-separated values (RFC 4180) with a header row. */
    csv,
    /** Tab-separated values, as printed by {@code mariadb --batch}. */
    tsv
}
