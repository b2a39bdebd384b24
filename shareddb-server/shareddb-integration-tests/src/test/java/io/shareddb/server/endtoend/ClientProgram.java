package io.shareddb.server.endtoend;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs the stock {@code mariadb} command-line client. Stateless. */
final class ClientProgram {
    private ClientProgram() {}

    /** The exit code and the merged standard output and standard error of the client. */
    record Outcome(int exitCode, String output) {}

    /** Runs the script {@code sql} on a node. */
    static Outcome run(TestCluster cluster, int node, Path sql) throws IOException, InterruptedException {
        Path output = Files.createTempFile("mariadb", ".out");
        Process process = new ProcessBuilder(
                        executable().toString(),
                        "--no-defaults",
                        "--host=127.0.0.1",
                        "--port=" + cluster.node(node).clientPort(),
                        "--user=root",
                        "--password=" + TestCluster.DEFAULT_PASSWORD,
                        "--skip-ssl",
                        "--default-character-set=utf8mb4",
                        "--show-warnings")
                .redirectErrorStream(true)
                .redirectInput(sql.toFile())
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("the client did not exit within 120 s: " + Files.readString(output));
        }
        return new Outcome(process.exitValue(), Files.readString(output));
    }

    /** Returns the path of the client that ships with the packaged engine. */
    private static Path executable() {
        return EngineUnderTest.packaged().server().resolveSibling("mariadb");
    }
}
