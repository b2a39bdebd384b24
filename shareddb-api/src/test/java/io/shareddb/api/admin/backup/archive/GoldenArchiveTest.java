package io.shareddb.api.admin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.DirectoryObjects;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.position.FakeCodec;
import io.shareddb.testing.GoldenFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins a backup target with a base backup and two archived transactions, both plain and signed with a key. */
@ExtendWith(GoldenFiles.class)
class GoldenArchiveTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"archive-plain, ''", "archive-encrypted, golden passphrase"})
    void clusterIsRebuiltFromTheArchive(String name, String key) throws Exception {
        DirectoryObjects objects = new DirectoryObjects(GoldenFiles.copy(name, directory), 0);
        BackupCodec codec = new BackupCodec(key, "");
        RebuildSource source = new RebuildSource(objects, codec, List.of(new FakeCodec()), List.of());
        List<String> installed = new ArrayList<>();

        RebuildPoint point = source.resolve(
                RequestedState.parse("latest").orElseThrow(),
                Optional.of(EngineKind.of("MariaDB", "10.11.9")),
                reason -> {});
        new Rebuild(source, point, Files.createDirectory(directory.resolve("node")), progress -> {}).run(seed -> {
            installed.add(new String(seed.backup().readAllBytes(), UTF_8));
            installed.add("log to " + seed.replay().orElseThrow().to().text());
        });

        assertThat(point).extracting("cluster", "generation", "seq").containsExactly("original", 1, 2L);
        assertThat(source.settings(new RequestedState.Latest(), point, reason -> {})
                        .caveat()
                        .orElseThrow())
                .contains("has no settings");
        assertThat(installed).containsExactly("backup of 0", "log to a-2");
        assertThat(new ArchiveStore(objects, codec).head(1).owner())
                .extracting("cluster", "family")
                .containsExactly("original", "fake");
    }

    @Test
    void archiveIsWrittenAsBefore() throws Exception {
        Path goldenRoot = GoldenFiles.copy("archive-plain", directory);
        ArchiveStore golden = new ArchiveStore(new DirectoryObjects(goldenRoot, 0), TestCodecs.of(""));
        try (TargetFixture target = new TargetFixture(directory)) {
            FakeArchiveHost node = target.node("original");
            target.backUp(node);
            node.stepAfter(0);
            node.commitAndArchive(2);

            assertThat(GoldenFiles.list(target.root)).isEqualTo(GoldenFiles.list(goldenRoot));
            for (String name : List.of(ArchiveStore.OWNER, ArchiveStore.HEAD)) {
                GoldenFiles.assertBytes("archive-plain/log/000001/" + name, Files.readAllBytes(target.logFile(name)));
            }
            golden.listExcerpts(
                    1, name -> assertThat(uncompressed(target.store, name)).isEqualTo(uncompressed(golden, name)));
        }
    }

    /** Returns the content of an excerpt, which does not depend on the version of zstd. */
    private static byte[] uncompressed(ArchiveStore store, StoredExcerpt name) throws IOException {
        try (InputStream in = new ZstdInputStream(new ByteArrayInputStream(store.fetch(1, name)))) {
            return in.readAllBytes();
        }
    }
}
