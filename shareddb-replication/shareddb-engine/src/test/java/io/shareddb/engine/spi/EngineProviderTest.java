package io.shareddb.engine.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineProviderTest {
    @TempDir
    Path directory;

    @Test
    void findsTheOnlyProviderWithoutAName() throws IOException {
        List<EngineProvider> providers = load(Toy.class);

        assertThat(EngineProvider.select(providers, "")).isInstanceOf(Toy.class);
    }

    @Test
    void choosesAmongSeveralProvidersByNameOrByDefault() throws IOException {
        List<EngineProvider> providers = load(Toy.class, DefaultToy.class);

        assertThat(EngineProvider.select(providers, "toy").name()).isEqualTo("toy");
        assertThat(EngineProvider.select(providers, "").name()).isEqualTo("default");
    }

    @Test
    void listsTheProvidersIfTheNameIsUnknown() throws IOException {
        List<EngineProvider> providers = load(Toy.class, DefaultToy.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> EngineProvider.select(providers, "db2"))
                .withMessage("one of the families on the class path: default, toy");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EngineProvider.select(providers, "postgresql"))
                .withMessage("a dependency on io.shareddb:shareddb-proxy-postgresql");
    }

    @Test
    void suggestsAModuleIfThereIsNoProvider() throws IOException {
        List<EngineProvider> providers = load();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> EngineProvider.select(providers, ""))
                .withMessageStartingWith("a dependency on io.shareddb:shareddb-proxy-mysql");
    }

    /** Loads the providers of a class path whose only service file lists {@code types}. */
    private List<EngineProvider> load(Class<?>... types) throws IOException {
        Path services = Files.write(
                directory.resolve("services"),
                Stream.of(types).map(Class::getName).toList());
        return EngineProvider.load(new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                assertThat(name).isEqualTo("META-INF/services/io.shareddb.engine.spi.EngineProvider");
                return Collections.enumeration(List.of(services.toUri().toURL()));
            }
        });
    }

    /** A family that has a name but no engine. */
    public static class Toy implements EngineProvider {
        @Override
        public String name() {
            return "toy";
        }

        @Override
        public List<EngineFamily> families() {
            return List.of();
        }

        @Override
        public int defaultPort() {
            return 1;
        }

        @Override
        public List<String> parseOptions(String text) {
            return List.of();
        }

        @Override
        public EngineInstallation locate(EngineConfig config) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ExternalServer external(ExternalServer.Claim claim) {
            throw new UnsupportedOperationException();
        }

        @Override
        public EngineReplication replicate(EngineProcess engine, EngineReplication.Context context) {
            throw new UnsupportedOperationException();
        }
    }

    /** A second family, which is the default. */
    public static final class DefaultToy extends Toy {
        @Override
        public String name() {
            return "default";
        }

        @Override
        public boolean isDefault() {
            return true;
        }
    }
}
