package io.shareddb.engine.managed;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A machine's operating system and processor, and the places of its programs. Immutable.
 *
 * @param system the operating system, as in the system property {@code os.name}
 * @param architecture the processor, as in the system property {@code os.arch}
 * @param directories the directories to search for an installed program, in order
 */
public record Platform(String system, String architecture, List<Path> directories) {
    /** The directories of Linux packages and of Homebrew, which the {@code PATH} often lacks. */
    private static final List<String> USUAL = List.of(
            "/usr/sbin",
            "/usr/libexec",
            "/usr/bin",
            "/usr/local/bin",
            "/usr/local/mysql/bin",
            "/opt/homebrew/bin",
            "/home/linuxbrew/.linuxbrew/bin");

    /** The parents of versioned installations, such as {@code mariadb@11.4}, {@code 15} and {@code pgsql-18}. */
    private static final List<String> VERSIONED =
            List.of("/opt/homebrew/opt", "/usr/local/opt", "/usr/lib/postgresql", "/usr");

    /** Describes this machine. Blocks. */
    public static Platform current() {
        return new Platform(
                System.getProperty("os.name", ""),
                System.getProperty("os.arch", ""),
                searchPath(System.getenv().getOrDefault("PATH", ""), VERSIONED));
    }

    /** Returns the absolute directories of {@code path}, the usual ones, and the installations in {@code parents}. */
    static List<Path> searchPath(String path, List<String> parents) {
        Stream<String> fixed = Stream.concat(Stream.of(path.split(File.pathSeparator, -1)), USUAL.stream());
        Stream<Path> versioned = parents.stream()
                .flatMap(parent -> Stream.ofNullable(new File(parent).listFiles()))
                .flatMap(homes -> Stream.of(homes).sorted(Comparator.reverseOrder()))
                .map(home -> home.toPath().resolve("bin"));
        return Stream.concat(fixed.map(Path::of), versioned)
                .filter(Path::isAbsolute)
                .distinct()
                .toList();
    }

    public boolean isMac() {
        return system.startsWith("Mac");
    }

    /** Returns a name such as {@code Linux on aarch64}. */
    public String describe() {
        return system + " on " + architecture;
    }

    /** Returns the executable files with these names, the preferred one first. Blocks. */
    public List<Path> find(String... programs) {
        return Stream.of(programs)
                .flatMap(name -> directories.stream().map(directory -> directory.resolve(name)))
                .filter(Files::isExecutable)
                .toList();
    }

    /** Returns the indented command for this machine's package manager, or all of {@code linux} if that is unknown. */
    public String installCommand(String formula, String... linux) {
        if (system.startsWith("Windows")) {
            return "  Windows is not supported. Run Shared DB in WSL or in Docker.";
        }
        if (isMac()) {
            return "  brew install " + formula;
        }
        return Stream.of(linux)
                .filter(command -> !find(command.split(" ", 2)[0]).isEmpty())
                .findFirst()
                .orElse(String.join("\n", linux))
                .replaceAll("(?m)^", "  sudo ");
    }
}
