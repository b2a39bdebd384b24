package io.shareddb.launcher.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Reads the standard input of a command. */
final class StandardInput {
    private StandardInput() {}

    /** Reads all input and decodes it as UTF-8. */
    static String readAll() throws IOException {
        return new String(System.in.readAllBytes(), StandardCharsets.UTF_8);
    }
}
