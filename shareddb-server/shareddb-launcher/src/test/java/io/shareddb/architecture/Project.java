package io.shareddb.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The compiled classes and the sources of the product, for all architecture tests. */
final class Project {
    static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/io/shareddb/testing/"))
            .importPackages("io.shareddb");

    private Project() {}

    /** Returns the main Java sources of all modules. */
    static List<Path> sources() throws IOException {
        return sources(Path.of("..", ".."));
    }

    private static List<Path> sources(Path parent) throws IOException {
        List<Path> sources = new ArrayList<>();
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(parent, "shareddb-*")) {
            for (Path module : modules) {
                Path root = module.resolve("src/main/java");
                if (Files.isDirectory(root)) {
                    try (Stream<Path> files = Files.walk(root)) {
                        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                    }
                } else if (Files.exists(module.resolve("pom.xml"))) {
                    sources.addAll(sources(module));
                }
            }
        }
        return sources;
    }
}
