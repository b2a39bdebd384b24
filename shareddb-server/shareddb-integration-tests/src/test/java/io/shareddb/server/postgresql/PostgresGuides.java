package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.PostgresSocket;
import io.shareddb.node.config.Setting;
import io.shareddb.server.container.Guide;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the commands of the guides for moving and upgrading PostgreSQL, as they are written. */
public final class PostgresGuides {
    public static final Path OLD = PostgresPrograms.findForUpgrade(PostgresPrograms.OLDEST);
    public static final Path NEW = PostgresPrograms.findForUpgrade(PostgresPrograms.EMBEDDED);

    private PostgresGuides() {}

    /** Returns the connection string of {@code DB_USER}. */
    public static String client(TestCluster cluster, TestNode node) {
        return "host=127.0.0.1 port=" + node.clientPort() + " user=" + cluster.user() + " password="
                + cluster.password();
    }

    /** Returns the connection string of the engine's superuser. */
    public static String superuser(TestNode node) throws IOException {
        PostgresSocket socket = PostgresSocket.of(Layout.of(node).data());
        return "host=" + socket.directory() + " port=" + socket.port() + " user=shareddb_operator";
    }

    /** Returns the variables of a move, in a map that the caller may change. */
    public static Map<String, String> moveVariables(
            String database, String admin, int sourcePort, String target, Path directory) {
        return new HashMap<>(Map.of(
                "DATABASE",
                database,
                "SLOT",
                "move_" + database,
                "MOVER_PASSWORD",
                "word",
                "ADMIN",
                admin + " dbname=" + database,
                "SOURCE",
                "host=127.0.0.1 port=" + sourcePort + " user=mover password=word dbname=" + database,
                "TARGET",
                target,
                "MOVE_DIR",
                directory.toString()));
    }

    /** Runs the block of the move that has each step, and returns the output. */
    public static String move(Map<String, String> variables, String... steps) throws IOException {
        StringBuilder output = new StringBuilder();
        for (String step : steps) {
            output.append(run(Guide.block("move-postgresql.md", "move.sh " + step), variables));
        }
        return output.toString();
    }

    /** Takes a cluster from {@link #OLD} to {@link #NEW}, and keeps its old files in {@code directory}. */
    public static void upgrade(TestCluster cluster, Path directory) throws IOException {
        TestNode leader = cluster.leader();
        leader.stop();
        cluster.nodes().forEach(TestNode::stop);
        for (TestNode node : cluster.nodes()) {
            upgradeStep("mkdir", node, directory);
        }
        upgradeStep("pg_upgrade", leader, directory);
        restart(cluster, NEW);
        assertThat(upgradeStep("--analyze-in-stages", cluster.leader(), directory))
                .doesNotContain("skipping");
    }

    static void rollBack(TestCluster cluster, Path directory) throws IOException {
        cluster.nodes().forEach(TestNode::stop);
        for (TestNode node : cluster.nodes()) {
            upgradeStep("-delete", node, directory);
        }
        restart(cluster, OLD);
    }

    /** Runs the block of the upgrade that contains {@code text}, and returns its output. */
    public static String upgradeStep(String text, TestNode node, Path directory) throws IOException {
        return run(
                Guide.block("upgrade-postgresql.md", text),
                Map.of(
                        "DATA_DIR", node.directory().toString(),
                        "KEEP", directory.resolve(node.name()).toString(),
                        "OLD", OLD.resolveSibling("").toString(),
                        "NEW", NEW.resolveSibling("").toString()));
    }

    private static void restart(TestCluster cluster, Path server) throws IOException {
        cluster.nodes().forEach(node -> node.set(Setting.ENGINE_BINARY, server.toString()));
        cluster.startNodes();
        cluster.awaitHealthy(Notes.TIMEOUT);
    }

    /** Runs commands as the engine's user, because PostgreSQL's programs refuse root. */
    static String run(String commands, Map<String, String> variables) throws IOException {
        StringBuilder script = new StringBuilder("set -eo pipefail; PATH=" + NEW.resolveSibling("") + ":$PATH\n");
        script.append("cd '" + Launcher.REPOSITORY.toAbsolutePath() + "'\n");
        variables.forEach((name, value) -> script.append("export " + name + "='" + value + "'\n"));
        return new Programs(Path.of("/bin"), EngineVersion.parse("0.0"))
                .run("bash", List.of("-c", script + commands), "");
    }
}
