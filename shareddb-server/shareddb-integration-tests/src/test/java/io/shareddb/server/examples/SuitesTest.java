package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.server.endtoend.Launcher;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Checks that {@code .ci/run} or {@code .ci/nightly} runs every test of every module that has been compiled. */
@Tag(Tags.SLOW)
class SuitesTest {
    private static final Path SCRIPTS = Launcher.REPOSITORY.resolve(".ci");
    /** The classes that use JUnit only as a launcher. */
    private static final Set<String> TOOLS = Set.of("Screenshots");

    private record Suite(String name, String tags) {
        boolean includes(TestDescriptor test) {
            return TagFilter.includeTags(tags).apply(test).included();
        }
    }

    @Test
    void everyTestIsAUnitTestOrBelongsToASuite() throws IOException {
        List<Suite> suites = suites();
        List<String> assigned = new ArrayList<>();
        List<String> unassigned = new ArrayList<>();

        discover(test -> {
            if (test.getSource().orElse(null) instanceof MethodSource method) {
                String type = method.getClassName().replaceAll(".*\\.|\\$.*", "");
                boolean runs = type.endsWith("Test")
                        || TOOLS.contains(type)
                        || (type.endsWith("IT") && suites.stream().anyMatch(suite -> suite.includes(test)));
                (runs ? assigned : unassigned).add(type + "." + method.getMethodName());
            }
            return FilterResult.included("");
        });

        assertThat(assigned).anyMatch(name -> name.startsWith("CatalogIT."));
        assertThat(unassigned)
                .as("tests that never run; name the class *Test, or name it *IT and give it tags from .ci/suites")
                .isEmpty();
    }

    @Test
    void aScriptRunsEverySuite() throws IOException {
        List<String> started = new ArrayList<>(nightlyStages());
        started.addAll(words(Launcher.REPOSITORY.resolve("pom.xml"), "<test.tags>(smoke) "));
        started.addAll(words(SCRIPTS.resolve("run"), "^start_suite (\\S+)"));
        started.addAll(words(SCRIPTS.resolve("lanes.sh"), "^ +start_suite (\\S+)"));

        assertThat(suites()).extracting(Suite::name).isSubsetOf(started);
    }

    @Test
    void theScheduledWorkflowRunsEveryStage() throws IOException {
        assertThat(words(Launcher.REPOSITORY.resolve(".github/workflows/nightly.yml"), "^ +stage: \\[([^]]*)]"))
                .containsExactlyInAnyOrderElementsOf(nightlyStages());
    }

    private static List<String> nightlyStages() throws IOException {
        return words(SCRIPTS.resolve("nightly"), "^stages=\"(?:\\$stages )?(.*)\"");
    }

    /** Returns the words in the first group of each match. */
    private static List<String> words(Path file, String regex) throws IOException {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(Files.readString(file))
                .results()
                .flatMap(match -> Stream.of(match.group(1).split(",?\\s+", -1)))
                .toList();
    }

    private static List<Suite> suites() throws IOException {
        return Files.readAllLines(SCRIPTS.resolve("suites")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split(" +", 3))
                .map(columns -> new Suite(columns[0], columns[2]))
                .toList();
    }

    /** Lets JUnit find the tests, so that inherited methods and composed annotations count as they do in a run. */
    private static void discover(PostDiscoveryFilter visitor) throws IOException {
        List<URL> classPath = new ArrayList<>();
        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request().filters(visitor);
        for (Path module : modules(Launcher.REPOSITORY)) {
            Path classes = module.resolve("target/test-classes");
            classPath.add(module.resolve("target/classes").toUri().toURL());
            if (Files.isDirectory(classes)) {
                classPath.add(classes.toUri().toURL());
                request.selectors(DiscoverySelectors.selectClasspathRoots(Set.of(classes)));
            }
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), librariesOf(original))) {
            Thread.currentThread().setContextClassLoader(loader);
            LauncherFactory.create().discover(request.build());
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    /** Hides the project's classes, because a test and the package that it tests need the same loader. */
    private static ClassLoader librariesOf(ClassLoader parent) {
        return new ClassLoader(parent) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.shareddb.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
    }

    private static List<Path> modules(Path parent) throws IOException {
        List<Path> modules = new ArrayList<>(List.of(parent));
        for (String name : words(parent.resolve("pom.xml"), "<module>(.*)</module>")) {
            modules.addAll(modules(parent.resolve(name)));
        }
        return modules;
    }
}
