package io.shareddb.node.layout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where nodes of this machine keep their files, for commands that are run beside them.
 *
 * @param places a {@code DATA_DIR}, or the directory of a cluster that {@code up} made
 */
public record NodeDirectories(List<Path> places) {
    public NodeDirectories {
        places = List.copyOf(places);
    }

    /** {@code given}, or else {@code $DATA_DIR}, or else {@code ./data} and {@code ./shareddb-data}. */
    public static NodeDirectories of(@Nullable Path given) {
        String setting = System.getenv("DATA_DIR");
        if (given != null) {
            return new NodeDirectories(List.of(given));
        }
        return new NodeDirectories(
                setting != null ? List.of(Path.of(setting)) : List.of(Path.of("data"), Path.of("shareddb-data")));
    }

    /** The nodes that are or were there, running or not. */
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
