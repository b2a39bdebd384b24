package io.shareddb.server.copies;

/** Runs the matrix on the engine under test, which is MariaDB or MySQL. */
class MySqlCopiesIT extends CopyMatrix {
    MySqlCopiesIT() {
        super(new MySqlCopies());
    }
}
