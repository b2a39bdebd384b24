package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.DirectoryObjects;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A backup target in a directory, the nodes that write to it, and their manual clock. Starts no thread. */
final class TargetFixture implements AutoCloseable {
    private static final Instant START = Instant.parse("2026-12-01T10:00:00Z");

    final Path root;
    final ArchiveStore store;
    private final Path directory;
    private final List<FakeArchiveHost> nodes = new ArrayList<>();
    private Instant now = START;
    private int backups;

    TargetFixture(Path directory) throws IOException {
        this.directory = directory;
        this.root = Files.createDirectory(directory.resolve("target"));
        this.store = new ArchiveStore(new DirectoryObjects(root, 0), TestCodecs.of(""));
    }

    /** Returns a store that bypasses the gate, as a write does that arrives late. */
    TargetStore unguarded(BackupCodec codec) {
        return new TargetStore(store.target().objects(), codec, () -> {});
    }

    Instant now() {
        return now;
    }

    long nanoTime() {
        return Duration.between(START, now).toNanos();
    }

    void advanceClock(Duration duration) {
        now = now.plus(duration);
    }

    /** Returns a leader whose log has no transactions, and which has not accessed the target yet. */
    FakeArchiveHost node(String cluster) throws IOException {
        return node(cluster, null);
    }

    private FakeArchiveHost node(String cluster, @Nullable RebuildPoint origin) throws IOException {
        Member member = new Member(new NodeId("n1"), "node1", "127.0.0.1", 3307, 7071, 8008);
        Membership membership = new Membership(cluster, "shop", List.of(member), null, List.of(), origin);
        FakeArchiveHost node = new FakeArchiveHost(this, membership, newDirectory());
        nodes.add(node);
        return node;
    }

    FakeArchiveHost rebuiltNode(String cluster, String origin) throws IOException {
        return node(cluster, new RebuildPoint(origin, 1, 0, new LogMark(0, 0)));
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(directory, "node");
    }

    void unmount() throws IOException {
        Files.move(root, directory.resolve("away"));
    }

    void mount() throws IOException {
        Files.move(directory.resolve("away"), root);
    }

    Backup backUp(FakeArchiveHost node) throws IOException {
        return backUp(node, ".snapshot");
    }

    /** Stores a backup of the node's last transaction. Its content is the text {@code backup of SEQ}. */
    Backup backUp(FakeArchiveHost node, String suffix) throws IOException {
        FakeBackup backup = FakeBackup.of(
                ++backups,
                suffix,
                node,
                node.codec,
                "backup of " + node.history().committed().seq());
        backup.upload(unguarded(node.codec), directory);
        return backup.manifest();
    }

    void delete(Backup backup) throws IOException {
        unguarded(store.codec()).delete(backup);
    }

    private List<StoredExcerpt> excerpts(int generation) throws IOException {
        List<StoredExcerpt> excerpts = new ArrayList<>();
        store.listExcerpts(generation, excerpts::add);
        return excerpts;
    }

    /** Returns the last transaction of each excerpt that is not empty. */
    List<Integer> excerptEnds(int generation) throws IOException {
        return excerpts(generation).stream()
                .map(StoredExcerpt::span)
                .filter(span -> !span.start().equals(span.end()))
                .map(span -> Math.toIntExact(span.lastSeq()))
                .toList();
    }

    /** Returns the first excerpt of generation 1 that ends with the given transaction. */
    Path excerptOf(long seq) throws IOException {
        StoredExcerpt found = excerpts(1).stream()
                .filter(excerpt -> excerpt.span().lastSeq() == seq)
                .findFirst()
                .orElseThrow();
        return logFile(found.fileName());
    }

    /** Returns a file of generation 1. */
    Path logFile(String name) {
        return root.resolve("log/000001").resolve(name);
    }

    /** Returns the content of every file, in hexadecimal. */
    Map<Path, String> files() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.history().close());
    }
}
