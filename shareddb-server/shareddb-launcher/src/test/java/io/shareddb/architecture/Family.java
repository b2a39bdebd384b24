package io.shareddb.architecture;

import java.nio.file.Path;
import java.util.Arrays;

/** The packages of each engine family, in the notation of ArchUnit. */
enum Family {
    MYSQL("mysql", "com.mysql.."),
    POSTGRESQL("postgresql", "org.postgresql.."),
    MONGODB("mongodb", "com.mongodb..");

    private final String packageName;
    private final String driver;

    Family(String packageName, String driver) {
        this.packageName = packageName;
        this.driver = driver;
    }

    static String[] enginePackages() {
        return Arrays.stream(values()).map(Family::engine).toArray(String[]::new);
    }

    String engine() {
        return "io.shareddb.engine." + packageName + "..";
    }

    String proxy() {
        return "io.shareddb.proxy." + packageName + "..";
    }

    String adminClient() {
        return "io.shareddb.proxy." + packageName + ".admin";
    }

    String driver() {
        return driver;
    }

    /** Returns whether a source file is in this family's package {@code catalog}. */
    boolean isInCatalog(Path source) {
        return source.resolveSibling("").endsWith(Path.of("io", "shareddb", "engine", packageName, "catalog"));
    }
}
