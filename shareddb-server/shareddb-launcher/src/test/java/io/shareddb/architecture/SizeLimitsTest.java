package io.shareddb.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limits the size of class cycles, packages and lines in the product's code. */
@Tag(Tags.SLOW)
class SizeLimitsTest {
    private static final int MAX_CYCLE_CLASSES = 3;
    private static final int MAX_PACKAGE_FILES = 30;
    private static final int MAX_LINE_CHARACTERS = 120;

    @Test
    void classCyclesAreSmall() {
        Map<String, Set<String>> uses = usesWithinPackages();
        Map<String, Set<String>> reachable = new HashMap<>();
        uses.keySet().forEach(type -> reachable.put(type, reachableFrom(type, uses)));
        Set<Set<String>> cycles = new HashSet<>();
        reachable.forEach((type, others) -> cycles.add(others.stream()
                .filter(other -> reachable.getOrDefault(other, Set.of()).contains(type))
                .collect(Collectors.toCollection(TreeSet::new))));

        assertThat(cycles).filteredOn(cycle -> cycle.size() > MAX_CYCLE_CLASSES).isEmpty();
    }

    @Test
    void packagesAreSmall() throws IOException {
        Map<Path, Long> files = Project.sources().stream()
                .filter(file -> !file.endsWith("package-info.java"))
                .collect(Collectors.groupingBy(Path::getParent, Collectors.counting()));

        assertThat(files.entrySet())
                .isNotEmpty()
                .filteredOn(directory -> directory.getValue() > MAX_PACKAGE_FILES)
                .isEmpty();
    }

    @Test
    void linesAreShort() throws IOException {
        List<String> tooLong = new ArrayList<>();
        for (Path file : Project.sources()) {
            Files.readAllLines(file).stream()
                    .filter(line -> line.length() > MAX_LINE_CHARACTERS)
                    .forEach(line -> tooLong.add(file.getFileName() + ": " + line.strip()));
        }

        assertThat(tooLong).isEmpty();
    }

    /** Maps top-level types to the types that they use. Another test ensures that no cycle leaves its package. */
    private static Map<String, Set<String>> usesWithinPackages() {
        Map<String, Set<String>> uses = new HashMap<>();
        for (JavaClass type : Project.CLASSES) {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                if (target.getPackageName().equals(type.getPackageName()) && !permits(type, target)) {
                    uses.computeIfAbsent(topLevelName(type), name -> new HashSet<>())
                            .add(topLevelName(target));
                }
            }
        }
        return uses;
    }

    /** A sealed type must list its subtypes, so its references to them do not count toward a cycle. */
    private static boolean permits(JavaClass type, JavaClass subtype) {
        return subtype.isAssignableTo(type.getName()) && type.reflect().isSealed();
    }

    private static String topLevelName(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    private static Set<String> reachableFrom(String start, Map<String, Set<String>> uses) {
        Set<String> reached = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(start));
        while (!pending.isEmpty()) {
            String type = pending.remove();
            if (reached.add(type)) {
                pending.addAll(uses.getOrDefault(type, Set.of()));
            }
        }
        return reached;
    }
}
