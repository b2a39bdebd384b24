package io.shareddb.engine.mongodb.process;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.NoEngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.Platform;
import io.shareddb.engine.spi.EngineConfig;
import java.io.IOException;
import java.nio.file.Path;

/** An installed {@code mongod}. Shared DB never ships this program, because its license is the SSPL. Immutable. */
public record MongodProgram(Path file, EngineVersion version) {
    public static final String PRODUCT = "MongoDB";

    private static final int OLDEST_MAJOR = 7;
    private static final String MISSING = """
            mongod is not on the PATH. Shared DB does not include MongoDB. Install version %d or newer:
              Debian, Ubuntu:  apt-get install mongodb-org-server
              Fedora, RHEL:    dnf install mongodb-org-server
              macOS:           brew install mongodb/brew/mongodb-community
              Conda:           conda install -c conda-forge mongodb
            For apt-get and dnf, first add MongoDB's repository: https://www.mongodb.com/docs/manual/installation/
            If the engine is elsewhere, set ENGINE_BINARY or --engine-binary to its mongod.""".formatted(OLDEST_MAJOR);

    /**
     * Finds the configured program, or else an installed one. Blocks.
     *
     * @throws EngineException if the program is missing or unsupported
     */
    public static MongodProgram locate(EngineConfig config) {
        Path file = config.binary()
                .or(() -> Platform.current().find("mongod").stream().findFirst())
                .orElseThrow(() -> new NoEngineException(MISSING));
        String title = EngineFiles.call("cannot run " + file, () -> readTitle(file));
        if (!title.startsWith("db version v") || EngineVersion.parse(title).major() < OLDEST_MAJOR) {
            throw new EngineException(file + " is '" + title + "' (expected: mongod " + OLDEST_MAJOR + " or newer)");
        }
        return new MongodProgram(file.toAbsolutePath(), EngineVersion.parse(title));
    }

    private static String readTitle(Path file) throws IOException {
        return ChildProcess.readOutput(file.toString(), "--version")
                .lines()
                .findFirst()
                .orElse("");
    }

    public EngineKind kind() {
        return new EngineKind(PRODUCT, version);
    }
}
