package io.shareddb.server.copies;

import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;

/** Runs the matrix on PostgreSQL. */
@Tag(Tags.POSTGRESQL)
class PostgresCopiesIT extends CopyMatrix {
    PostgresCopiesIT() {
        super(new PostgresCopies());
    }
}
