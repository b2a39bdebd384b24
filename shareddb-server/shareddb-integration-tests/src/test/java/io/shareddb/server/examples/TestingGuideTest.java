package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TestingGuideTest {
    @Test
    void guideShowsTheCompiledExample() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/shareddb/server/examples/OrdersIT.java"));
        // Surefire runs the guide's class in a plain project. Here it runs with the integration tests.
        String example = source.substring(source.indexOf("import ")).replace("OrdersIT", "OrdersTest");

        assertThat(Path.of("../../docs/how-to/test.md")).content().contains(example);
    }
}
