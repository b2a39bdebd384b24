package io.shareddb.node.layout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locates the data directories of the nodes on this machine, for commands that run locally.
 *
 * @param roots the directories to search; each is a {@code DATA_DIR} or the directory of a cluster that {@code up}
 *     created
 */
public record NodeDirectories(List<Path> roots) {
    public NodeDirectories {
        roots = List.copyOf(roots);
    }

    /**
     * Returns a locator that searches {@code directory}, or else {@code $SHAREDDB_DATA_DIR} or {@code $DATA_DIR}, or
     * else {@code ./data} and {@code ./shareddb-data}.
     */
    public static NodeDirectories of(@Nullable Path directory) {
        return directory != null ? new NodeDirectories(List.of(directory)) : fromEnvironment(System.getenv());
    }

    static NodeDirectories fromEnvironment(Map<String, String> environment) {
        return new NodeDirectories(Stream.of("SHAREDDB_DATA_DIR", "DATA_DIR")
                .map(variable -> environment.getOrDefault(variable, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .map(value -> List.of(Path.of(value)))
                .orElse(List.of(Path.of("data"), Path.of("shareddb-data"))));
    }

    /** Returns the nodes in these directories, whether or not they are running. */
    public List<NodeLayout> nodes() throws IOException {
        List<NodeLayout> nodes = new ArrayList<>();
        for (Path root : roots) {
            if (Files.isDirectory(root)) {
                try (Stream<Path> children = Files.list(root)) {
                    Stream.concat(Stream.of(root), children.sorted())
                            .map(NodeLayout::new)
                            .filter(node -> Files.exists(node.operatorPid()))
                            .forEach(nodes::add);
                }
            }
        }
        return nodes;
    }
}
