package io.shareddb.launcher.terminal;

/** How an answer is printed; the names are those of {@code --output}. */
public enum OutputFormat {
    /** For people. */
    table,
    /** As the API answers. */
    json,
    /** RFC 4180 with a heading. */
    csv,
    /** As {@code mariadb --batch} prints it. */
    tsv
}
