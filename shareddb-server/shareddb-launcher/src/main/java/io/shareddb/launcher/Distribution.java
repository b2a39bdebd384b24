package io.shareddb.launcher;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The installation that this program was started from. The directory of the jar also contains {@code lib/},
 * {@code engines/}, the JVM flags for operators and the class cache.
 *
 * @param jar the launcher's jar, or a directory of classes when running from build output
 * @param mainClass the name of the entry point, which a directory of classes does not declare
 */
record Distribution(Path jar, String mainClass) {
    /** The file with the JVM flags for operators, one per line. The {@code java} launcher reads it directly. */
    private static final String JVM_FLAGS_FILE = "operator.jvm";

    /** Returns the distribution from which {@code mainClass} was loaded. */
    static Distribution of(Class<?> mainClass) {
        CodeSource source = mainClass.getProtectionDomain().getCodeSource();
        try {
            return new Distribution(Path.of(source.getLocation().toURI()), mainClass.getName());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the launcher's location is not a file path: " + source, e);
        }
    }

    /** Returns the jar of the packaged engine in {@code engines/}, if there is one. */
    Optional<Path> engineJar(EngineProvider provider) {
        Path engines = jar.resolveSibling("engines");
        if (!Files.isDirectory(engines)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(engines)) {
            return files.filter(provider::isEnginePackage).max(Comparator.naturalOrder());
        } catch (IOException e) {
            return Optional.empty(); // The node falls back to an installed engine.
        }
    }

    /**
     * Returns the engine that a node runs if {@code ENGINE_BINARY} is not set.
     *
     * @throws CommandException if the machine has no usable engine
     */
    EngineInstallation defaultEngine(EngineConfig config) {
        EngineProvider provider = EngineProvider.find(config.family());
        try {
            return provider.locate(config.withJar(config.jar().or(() -> engineJar(provider))));
        } catch (EngineException e) {
            throw new CommandException(ExitCodes.CANNOT_START, e);
        }
    }

    /** Returns the location of the optional {@link ClassCache}. */
    Path classCache() {
        return jar.resolveSibling("shareddb.jsa");
    }

    /** Returns the command that runs a new JVM with the flags of an operator. The caller may modify the list. */
    List<String> java(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Path flags = jar.resolveSibling(JVM_FLAGS_FILE);
        if (Files.isReadable(flags)) {
            command.add("@" + flags);
        }
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the command that runs this program in a new JVM with the flags of an operator and {@code flags}. */
    List<String> operatorCommand(List<String> flags, List<String> arguments) {
        List<String> command = java("-Xlog:cds=off", "-Xlog:cds+dynamic=off");
        if (Files.isReadable(classCache())) {
            command.add("-XX:SharedArchiveFile=" + classCache());
        }
        command.addAll(flags);
        if (Files.isDirectory(jar)) {
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        } else {
            command.addAll(List.of("-jar", jar.toString()));
        }
        command.addAll(arguments);
        return command;
    }
}
