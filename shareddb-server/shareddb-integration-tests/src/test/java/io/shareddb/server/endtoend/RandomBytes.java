package io.shareddb.server.endtoend;

import java.util.Random;

/** Generates incompressible content, which takes up its full length in the compressed log. */
final class RandomBytes {
    private RandomBytes() {}

    static byte[] of(int length) {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        return content;
    }
}
