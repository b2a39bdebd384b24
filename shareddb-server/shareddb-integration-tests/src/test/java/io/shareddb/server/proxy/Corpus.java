package io.shareddb.server.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An ordered list of statements for one session.
 *
 * @param textOnly whether the statements must be sent as text, because they prepare statements themselves or cannot be
 *     prepared
 */
record Corpus(String name, boolean textOnly, List<ResponseRecorder.SqlRequest> statements) {
    private static final String FOLDER = "/differential/";
    private static final List<String> FILES = List.of(
            "types",
            "queries",
            "errors",
            "transactions",
            "settings",
            "routines",
            "temporary",
            "metadata",
            "json",
            "text",
            "sakila");

    Corpus {
        statements = List.copyOf(statements);
    }

    /** Returns all corpora. The generated corpus differs between text mode and prepared mode. */
    static List<Corpus> all(long seed, boolean prepared) throws IOException {
        List<Corpus> corpora = new ArrayList<>();
        for (String file : FILES) {
            corpora.add(readFile(file));
        }
        if (!prepared) {
            corpora.add(readFile("several"));
        }
        corpora.add(new StatementGenerator(seed + (prepared ? 1 : 0), prepared).corpus());
        return corpora;
    }

    /**
     * Reads a file of statements. Each statement ends with a semicolon, or the current {@code DELIMITER}, at the end of
     * a line. Lines that begin with two dashes are comments.
     */
    private static Corpus readFile(String name) throws IOException {
        String text;
        try (InputStream in = Corpus.class.getResourceAsStream(FOLDER + name + ".sql")) {
            if (in == null) {
                throw new IllegalStateException("missing resource " + FOLDER + name + ".sql");
            }
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<ResponseRecorder.SqlRequest> statements = new ArrayList<>();
        StringBuilder statement = new StringBuilder();
        String delimiter = ";";
        for (String line : text.split("\n", -1)) {
            if (line.startsWith("DELIMITER ")) {
                delimiter = line.substring("DELIMITER ".length()).strip();
            } else if (!(statement.isEmpty() && (line.isBlank() || line.startsWith("--")))) {
                statement.append(statement.isEmpty() ? "" : "\n").append(line);
                if (line.endsWith(delimiter)) {
                    statement.setLength(statement.length() - delimiter.length());
                    statements.add(new ResponseRecorder.SqlRequest(statement.toString(), null));
                    statement.setLength(0);
                }
            }
        }
        return new Corpus(name, name.equals("several"), statements);
    }
}
