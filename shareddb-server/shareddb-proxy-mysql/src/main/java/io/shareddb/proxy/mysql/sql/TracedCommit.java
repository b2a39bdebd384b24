package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.history.outcome.EpochGeneration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code COMMIT} that a node forwards to the leader, and that it can find in the log if the answer is lost. The
 * leader commits only if it has written the marker and is still in the generation. Otherwise it asks for a plain
 * commit.
 *
 * <pre>COMMIT SHAREDDB epoch generation marker</pre>
 */
public record TracedCommit(EpochGeneration generation, CommitMarker marker) {
    private static final String PREFIX = "COMMIT SHAREDDB ";
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "(\\d{1,18}) (\\d{1,18}) ([0-9a-f]{32})");

    /** Creates a commit with a marker that no client can guess. */
    public static TracedCommit create(EpochGeneration generation) {
        return new TracedCommit(
                generation, new CommitMarker(UUID.randomUUID().toString().replace("-", "")));
    }

    /** Parses the result of {@link #sql}. Returns empty for any other text. */
    public static Optional<TracedCommit> parse(String sql) {
        return Optional.of(sql)
                .filter(text -> text.startsWith(PREFIX))
                .map(FORMAT::matcher)
                .filter(Matcher::matches)
                .map(found -> new TracedCommit(
                        new EpochGeneration(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))),
                        new CommitMarker(found.group(3))));
    }

    /** Returns whether {@code sql} is a {@code COMMIT} without options, which a traced one can replace. */
    public static boolean canReplace(String sql) {
        if (sql.equalsIgnoreCase("COMMIT")) {
            return true;
        }
        List<Token> tokens = Tokenizer.tokenize(sql).list();
        return !tokens.isEmpty()
                && tokens.get(0).isWord("COMMIT")
                && tokens.stream().skip(1).allMatch(token -> token.isWord("WORK") || token.isSymbol(";"));
    }

    public String sql() {
        return PREFIX + generation.epoch() + " " + generation.number() + " " + marker.id();
    }
}
