package io.shareddb.server.container;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Reads commands from the how-to guides, so that the tests run the text that users copy. */
public final class Guide {
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    private Guide() {}

    /** Returns the first shell block of {@code page} that contains {@code text}. */
    public static String block(String page, String text) throws IOException {
        return BLOCK.matcher(Files.readString(Shell.REPOSITORY.resolve("docs/how-to/" + page)))
                .results()
                .map(match -> match.group(1).stripIndent().strip())
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no shell block with: " + text));
    }
}
