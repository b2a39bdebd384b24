package io.shareddb.server.endtoend;

import java.util.Random;

/** Content that takes its full length in the log, which compresses what it can. */
final class RandomBytes {
    private RandomBytes() {}

    static byte[] of(int length) {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        return content;
    }
}
