package io.shareddb.server.copies;

import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;

/** Runs the matrix on MongoDB. */
@Tag(Tags.MONGODB)
class MongoCopiesIT extends CopyMatrix {
    MongoCopiesIT() {
        super(new MongoCopies());
    }
}
