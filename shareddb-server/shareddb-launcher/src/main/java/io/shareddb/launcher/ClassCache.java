package io.shareddb.launcher;

import io.shareddb.launcher.ClusterPlan.NodePlan;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The optional class cache beside the jar, which halves the start time of a JVM. While the cache lacks
 * a family, that family's operators record the classes that they load. {@link #update} then writes the cache from
 * these records, so no start has to wait for it. Thread-safe.
 */
final class ClassCache {
    private static final String NICE = "/usr/bin/nice";

    private final Distribution distribution;
    private final Path cache;
    /** The cached classes, and a comment for each family that contributed to them. */
    private final Path classList;

    private final String familyComment;
    private volatile boolean recording;

    private ClassCache(Distribution distribution, String family) {
        this.distribution = distribution;
        this.cache = distribution.classCache();
        this.classList = cache.resolveSibling("shareddb.classes");
        this.familyComment = "# " + family;
    }

    /** Checks the cache, and deletes it if the JVM rejects it because the jars or the JDK have changed. */
    static ClassCache open(Distribution distribution, String family) throws InterruptedException {
        ClassCache opened = new ClassCache(distribution, family);
        try {
            opened.recording = Files.isRegularFile(distribution.jar()) && opened.isWritable() && !opened.coversFamily();
        } catch (IOException e) { // Another user or process owns the cache, and a start does not need it.
            opened.recording = false;
        }
        return opened;
    }

    boolean isWritable() {
        return Files.isWritable(cache.resolveSibling("."));
    }

    private boolean coversFamily() throws IOException, InterruptedException {
        String jar = distribution.jar().toString();
        if (Files.exists(cache)
                && Files.exists(classList)
                && run(distribution.java("-Xshare:on", "-XX:SharedArchiveFile=" + cache, "-cp", jar, "-version"))) {
            return Files.readAllLines(classList).contains(familyComment);
        }
        Files.deleteIfExists(cache);
        Files.deleteIfExists(classList);
        return false;
    }

    /** Returns whether the cache is writable and still lacks the family. */
    boolean isRecording() {
        return recording;
    }

    /** Returns the additional JVM flags for the operator of {@code node}. */
    List<String> operatorFlags(NodePlan node) {
        return recording ? List.of(recordTo(recordOf(node))) : List.of();
    }

    /**
     * Writes the cache from the records of {@code nodes}, which must be running, and from a run of the client. Blocks
     * for several seconds.
     *
     * @param niceness lowers the priority of this work, from 0 to 19 as for {@code nice}
     * @throws IOException if the JVM fails to write the cache
     * @throws InterruptedException after the method has ended its JVM and deleted its temporary files
     */
    void update(List<NodePlan> nodes, int niceness) throws IOException, InterruptedException {
        if (!recording) {
            return;
        }
        recording = false;
        // Several clusters may update the cache at the same time.
        Path newList = Path.of(classList + "." + ProcessHandle.current().pid());
        Path newCache = Path.of(cache + "." + ProcessHandle.current().pid());
        String jar = distribution.jar().toString();
        try {
            runJava(
                    niceness,
                    recordTo(newList),
                    "-jar",
                    jar,
                    "status",
                    "--url=" + nodes.get(0).url());
            Set<String> classes = new LinkedHashSet<>(readClasses(newList));
            classes.add(familyComment);
            classes.addAll(readClasses(classList));
            for (NodePlan node : nodes) {
                classes.addAll(readClasses(recordOf(node)));
                Files.deleteIfExists(recordOf(node));
            }
            Files.write(newList, classes);
            if (!runJava(
                    niceness,
                    "-Xms128m",
                    "-Xshare:dump",
                    "-XX:SharedClassListFile=" + newList,
                    "-XX:SharedArchiveFile=" + newCache,
                    "-cp",
                    jar)) {
                throw new IOException("the JVM could not write the class cache " + cache);
            }
            Files.move(newCache, cache, StandardCopyOption.ATOMIC_MOVE);
            Files.move(newList, classList, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(newCache);
            Files.deleteIfExists(newList);
        }
    }

    private static Path recordOf(NodePlan node) {
        return node.layout().directory().resolve("operator.classes");
    }

    private static String recordTo(Path file) {
        return "-XX:DumpLoadedClassList=" + file;
    }

    /**
     * Returns the complete lines of a class list that may still grow. The ids of classes differ between JVMs, so the
     * result omits them, and also the classes of custom loaders, which refer to these ids.
     */
    private static List<String> readClasses(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> !line.contains(" source: "))
                .map(line -> line.replaceFirst(" id: \\d+$", ""))
                .toList();
    }

    private boolean runJava(int niceness, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                Files.isExecutable(Path.of(NICE)) ? List.of(NICE, "-n", String.valueOf(niceness)) : List.of());
        command.addAll(distribution.java(arguments));
        return run(command);
    }

    /** Runs {@code command} without output, and returns whether it succeeded. */
    private static boolean run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        try {
            return process.waitFor() == 0;
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
