package io.shareddb.server.copies;

/** Runs the life cycle with snapshots of files, on the product under test. */
class MySqlFileOptionsIT extends MySqlOptions {
    MySqlFileOptionsIT() {
        super(/* copiesRows= */ false);
    }
}
