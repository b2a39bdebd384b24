package io.shareddb.node.layout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locates the data directories of the nodes on this machine, for commands that run locally.
 *
 * @param places the directories to search; each is a {@code DATA_DIR} or the directory of a cluster that {@code up}
 *     created
 */
public record NodeDirectories(List<Path> places) {
    public NodeDirectories {
        places = List.copyOf(places);
    }

    /**
     * Returns a locator that searches {@code given}, or else {@code $DATA_DIR}, or else {@code ./data} and
     * {@code ./shareddb-data}.
     */
    public static NodeDirectories of(@Nullable Path given) {
        String setting = System.getenv("DATA_DIR");
        if (given != null) {
            return new NodeDirectories(List.of(given));
        }
        return new NodeDirectories(
                setting != null ? List.of(Path.of(setting)) : List.of(Path.of("data"), Path.of("shareddb-data")));
    }

    /** Returns the nodes in these directories, whether or not they are running. */
    public List<NodeLayout> nodes() throws IOException {
        List<NodeLayout> nodes = new ArrayList<>();
        for (Path place : places) {
            if (Files.isDirectory(place)) {
                try (Stream<Path> inside = Files.list(place)) {
                    Stream.concat(Stream.of(place), inside.sorted())
                            .map(NodeLayout::new)
                            .filter(node -> Files.exists(node.operatorPid()))
                            .forEach(nodes::add);
                }
            }
        }
        return nodes;
    }
}
