package io.shareddb.server.postgresql;

import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The number of rewinds and reseeds that a node has completed, according to its log. */
record Repairs(long rewinds, long reseeds) {
    static final Repairs NONE = new Repairs(0, 0);

    static Repairs of(TestNode node) throws IOException {
        List<String> log = Files.readAllLines(Layout.of(node).operatorLog());
        return new Repairs(
                count(log, "engine rewound"), count(log, "loaded: form=") + count(log, "installs the database"));
    }

    private static long count(List<String> log, String text) {
        return log.stream().filter(line -> line.contains(text)).count();
    }

    Repairs since(Repairs earlier) {
        return new Repairs(rewinds - earlier.rewinds, reseeds - earlier.reseeds);
    }
}
