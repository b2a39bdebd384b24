package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.NoEngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.Platform;
import io.shareddb.engine.spi.EngineConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The programs of one PostgreSQL installation. Methods block. Immutable.
 *
 * @param directory the absolute path of the directory that contains {@code postgres}
 */
public record Programs(Path directory, EngineVersion version) {
    public static final String PRODUCT = "PostgreSQL";

    /** Replication is physical, and the order of index entries depends on the system and the processor. */
    public static final String VARIANT = Platform.current().describe();

    private static final Logger log = LoggerFactory.getLogger(Programs.class);
    private static final int OLDEST_MAJOR = 15;
    private static final int NEWEST_MAJOR = 19;
    private static final int RECOMMENDED_MAJOR = 18;

    /** Matches a release or a release candidate. The file formats of a beta version can still change. */
    private static final Pattern VERSION = Pattern.compile("postgres \\(PostgreSQL\\) (\\d+)(?:(\\.\\d+)|rc)");

    private static final int NOBODY = 65_534;
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    /**
     * PostgreSQL refuses to run as root. An operator that is root therefore starts it under another user ID, with the
     * capabilities that it needs to reach the operator's private directories.
     */
    private static final List<String> AS_NOBODY = List.of(
            "setpriv",
            "--reuid=" + NOBODY,
            "--regid=" + NOBODY,
            "--clear-groups",
            "--securebits=+no_setuid_fixup",
            "--inh-caps=+dac_override,+fowner",
            "--ambient-caps=+dac_override,+fowner");

    /**
     * Finds the configured installation, or else the embedded one if it runs, or else an installed one.
     *
     * @throws EngineException if the installation is missing or unsupported
     */
    public static Programs locate(EngineConfig config) {
        return config.binary().map(Programs::at).orElseGet(() -> choose(config, Platform.current()));
    }

    static Programs choose(EngineConfig config, Platform platform) {
        List<String> lines = new ArrayList<>(List.of("No usable engine was found."));
        List<Path> servers = new ArrayList<>(platform.find("postgres"));
        try {
            servers.add(0, EmbeddedPrograms.unpack(config, platform).resolve("bin/postgres"));
        } catch (NoEngineException e) { // Other failures, such as a full disk, do not justify a different engine.
            lines.add(String.valueOf(e.getMessage()));
        }
        for (Path server : servers) {
            try {
                Programs programs = at(server);
                if (lines.size() > 1) {
                    log.info("Using the installed PostgreSQL at {}. {}", server, lines.get(1));
                }
                return programs;
            } catch (EngineException e) {
                lines.add(String.valueOf(e.getMessage()));
            }
        }
        lines.add("Install PostgreSQL " + OLDEST_MAJOR + " to " + NEWEST_MAJOR + ":");
        lines.add(platform.installCommand(
                "postgresql@" + RECOMMENDED_MAJOR,
                "apt-get install postgresql",
                "dnf install postgresql-server postgresql-contrib",
                "apk add postgresql postgresql-contrib"));
        lines.add("If the engine is elsewhere, set ENGINE_BINARY or --engine-binary to its postgres.");
        throw new NoEngineException(String.join("\n", lines));
    }

    /** Returns whether {@code fileName} names the jar with the embedded PostgreSQL for this platform. */
    public static boolean isPackage(String fileName) {
        return fileName.endsWith(".jar") && fileName.contains(EmbeddedPrograms.artifact(Platform.current()));
    }

    private static Programs at(Path server) {
        return EngineFiles.call("cannot run " + server, () -> of(server.toRealPath()));
    }

    private static Programs of(Path server) throws IOException {
        String output = ChildProcess.readOutput(server.toString(), "--version");
        Matcher match = VERSION.matcher(output);
        EngineVersion version = match.find()
                ? EngineVersion.parse(match.group(1) + Objects.requireNonNullElse(match.group(2), ".0"))
                : null;
        if (version == null || version.major() < OLDEST_MAJOR || version.major() > NEWEST_MAJOR) {
            throw new EngineException(server + " is '" + output + "' (expected: the program postgres of PostgreSQL "
                    + OLDEST_MAJOR + " to " + NEWEST_MAJOR + ")");
        }
        return new Programs(server.resolveSibling(""), version);
    }

    public EngineKind kind() {
        return new EngineKind(PRODUCT, version);
    }

    /** Returns whether the installation has a program. The embedded one lacks {@code pg_rewind}, for example. */
    public boolean has(String program) {
        return Files.isExecutable(directory.resolve(program));
    }

    /** Gives a data directory the owner and the permissions that the programs demand. */
    public static void claim(Path data) throws IOException {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        if (ROOT) {
            Files.setAttribute(data, "unix:uid", NOBODY);
        }
    }

    /** Returns the command line that runs {@code program} as a user that PostgreSQL accepts. */
    List<String> command(String program, List<String> arguments) {
        List<String> command = new ArrayList<>(ROOT ? AS_NOBODY : List.of());
        command.add(directory.resolve(program).toString());
        command.addAll(arguments);
        return command;
    }

    /**
     * Runs a program to its end, and returns the start of its output.
     *
     * @param input a short text for the standard input
     * @throws IOException if the program fails; the message contains its output
     */
    public String run(String program, List<String> arguments, String input) throws IOException {
        return ChildProcess.run(program, command(program, arguments), directory, input);
    }

    /** Runs a program to its end, and appends its whole output to {@code file}. */
    public void runInto(Path file, String program, List<String> arguments) throws IOException {
        ChildProcess process = ChildProcess.start(command(program, arguments), directory, ChildProcess.NO_INPUT, file);
        if (!process.awaitExit(ChildProcess.UNLIMITED)) {
            process.kill();
            throw new InterruptedIOException("interrupted while " + program + " was running");
        }
        if (process.exitCode() != 0) {
            throw new IOException(program + " stopped with " + process.describeExit());
        }
    }
}
