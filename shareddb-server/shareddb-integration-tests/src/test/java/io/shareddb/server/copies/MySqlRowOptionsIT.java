package io.shareddb.server.copies;

/** Runs the life cycle with snapshots of rows, on the product under test. */
class MySqlRowOptionsIT extends MySqlOptions {
    MySqlRowOptionsIT() {
        super(/* copiesRows= */ true);
    }
}
