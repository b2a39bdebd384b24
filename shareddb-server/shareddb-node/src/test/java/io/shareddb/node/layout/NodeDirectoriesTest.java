package io.shareddb.node.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeDirectoriesTest {
    @Test
    void environmentIsReadAsTheNodeReadsIt() {
        assertThat(roots(Map.of("SHAREDDB_DATA_DIR", "/a", "DATA_DIR", "/b"))).containsExactly(Path.of("/a"));
        assertThat(roots(Map.of("SHAREDDB_DATA_DIR", " ", "DATA_DIR", "/b"))).containsExactly(Path.of("/b"));
        assertThat(roots(Map.of())).containsExactly(Path.of("data"), Path.of("shareddb-data"));
    }

    private static List<Path> roots(Map<String, String> environment) {
        return NodeDirectories.fromEnvironment(environment).roots();
    }
}
