package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.mysql.managed.EngineBinaries.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagedDataTest {
    @TempDir
    Path directory;

    @Test
    void emptyDirectoryIsInitializedOnlyOnce() throws IOException {
        create("cache/data-11.4.5/data", "ibdata1", "mysql/db.MAD");
        Path path = Files.createDirectory(directory.resolve("data"));
        ManagedData data = data(Product.MARIADB, "11.4.5");

        assertThat(data.createIfMissing(List.of())).isTrue();
        Files.writeString(path.resolve("ibdata1"), "rows");
        assertThat(data.createIfMissing(List.of())).isFalse();

        assertThat(path.resolve("ibdata1")).hasContent("rows");
    }

    @Test
    void deletionOfServerFilesSparesDatabases() throws IOException {
        create(
                "data",
                "auto.cnf",
                "binlog.index",
                "binlog.000001",
                "relay.000001",
                "ibdata1",
                "binlog/t.ibd",
                "relay.old/t.ibd");
        ManagedData data = data(Product.MYSQL, "8.4.3");

        data.deleteReplicaFiles();
        data.deleteIdentity();

        assertThat(data.path().toFile().list()).containsExactlyInAnyOrder("ibdata1", "binlog", "relay.old");
    }

    @Test
    void upgradeMustNotSkipALongTermSeries() throws IOException {
        create("data", "ibdata1", "mysql.ibd");
        data(Product.MYSQL, "8.0.40").markStarted();

        assertRefusedWithoutReseed(data(Product.MYSQL, "9.7.0"), "upgrade all nodes to 8.4 first");
        assertThat(data(Product.MYSQL, "8.4.3").createIfMissing(List.of())).isFalse();
    }

    @Test
    void crashPreventsAnUpgradeUnlessTheUpgradeHasBegun() throws IOException {
        create("data", "ibdata1", "mysql.ibd", "engine.pid");
        data(Product.MYSQL, "8.0.40").markStarted();
        ManagedData newer = data(Product.MYSQL, "8.4.3");

        assertRefusedWithoutReseed(newer, "did not shut down cleanly");
        assertThat(newer.beginUpgrade()).isTrue();
        assertThat(newer.createIfMissing(List.of())).isFalse();
    }

    @Test
    void interruptedUpgradeIsResumedAndExcludesTheFormerEngine() throws IOException {
        create("data", "ibdata1", "mysql/db.MAD");
        ManagedData former = data(Product.MARIADB, "10.11.9");
        ManagedData newer = data(Product.MARIADB, "11.4.5");
        former.markStarted();

        assertThat(newer.beginUpgrade()).isTrue();

        assertRefusedWithoutReseed(former, "cannot be downgraded");
        assertThat(newer.beginUpgrade()).isTrue();
        newer.markStarted();
        assertThat(newer.beginUpgrade()).isFalse();
    }

    /** The type matters, because a node replaces its data after a {@code BrokenEngineException}. */
    private static void assertRefusedWithoutReseed(ManagedData data, String reason) {
        assertThatThrownBy(() -> data.createIfMissing(List.of()))
                .isExactlyInstanceOf(EngineException.class)
                .hasMessageContaining(reason);
    }

    private ManagedData data(Product product, String version) {
        return new ManagedData(
                directory.resolve("data"),
                directory.resolve("cache"),
                new EngineBinaries(product, directory, EngineVersion.parse(version), directory, directory));
    }

    private void create(String folder, String... names) throws IOException {
        for (String name : names) {
            Path file = directory.resolve(folder).resolve(name);
            Files.createDirectories(file.resolveSibling(""));
            Files.createFile(file);
        }
    }
}
