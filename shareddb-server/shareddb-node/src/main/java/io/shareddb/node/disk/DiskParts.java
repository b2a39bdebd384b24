package io.shareddb.node.disk;

import io.shareddb.api.admin.monitor.DiskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of a node, divided into the parts of a {@link DiskUsage}. No path is in, or inside, two parts. Links to the
 * node's folders are resolved.
 */
record DiskParts(List<Path> data, List<Path> log, List<Path> history, List<Path> backups, List<Path> other) {
    /** The remaining folders that may be links to other disks. Any other link may lead to unrelated files. */
    private static final List<String> OTHER_FOLDERS =
            List.of("scratch", "rebuild", "run", "dumps", "files", "tmp", "cache");

    /** Finds the parts that exist now. Reads the disk. */
    static DiskParts find(Path dataDirectory, Path backupDirectory) throws IOException {
        Set<Path> assigned = new HashSet<>();
        List<Path> data = assign(dataDirectory.resolve("data"), assigned);
        List<Path> log = assign(dataDirectory.resolve("log"), assigned);
        List<Path> history = assign(dataDirectory.resolve("history"), assigned);

        // Either directory may contain the other, so the inner one comes first.
        List<Path> other = new ArrayList<>();
        if (contains(backupDirectory, dataDirectory)) {
            other.addAll(assign(dataDirectory, assigned));
        }
        List<Path> backups = assign(backupDirectory, assigned);
        other.addAll(assign(dataDirectory, assigned));
        for (String name : OTHER_FOLDERS) {
            other.addAll(assign(dataDirectory.resolve(name), assigned));
        }
        return new DiskParts(data, log, history, backups, other);
    }

    private static boolean contains(Path outer, Path inner) throws IOException {
        return Files.exists(outer) && inner.toRealPath().startsWith(outer.toRealPath());
    }

    /** Returns the content of {@code folder} that no part has yet, and adds it to {@code assigned}. */
    private static List<Path> assign(Path folder, Set<Path> assigned) throws IOException {
        List<Path> paths = new ArrayList<>();
        try {
            Path real = folder.toRealPath();
            collectUnassigned(real, assigned, paths);
            assigned.add(real);
        } catch (NoSuchFileException e) {
            return List.of(); // A witness has no data, for example, and a reseed replaces that folder.
        }
        return List.copyOf(paths);
    }

    private static void collectUnassigned(Path path, Set<Path> assigned, List<Path> paths) throws IOException {
        if (assigned.stream().anyMatch(path::startsWith)) {
            return;
        }
        if (assigned.stream().noneMatch(inner -> inner.startsWith(path))) {
            paths.add(path);
            return;
        }
        try (Stream<Path> entries = Files.list(path)) {
            for (Path entry : entries.toList()) {
                collectUnassigned(entry, assigned, paths);
            }
        }
    }
}
