package io.shareddb.server.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands with which the guide to a second region inspects the files of a crashed leader. */
@Tag(Tags.COMPAT)
class LostCommitsGuideIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mysql      | MariaDB    | -e "SELECT * FROM lost.notes"
            postgresql | PostgreSQL | -c "SELECT * FROM lost.notes"
            mongodb    | MongoDB    | --eval 'db.getSiblingDB("lost").notes.find()'
            """)
    void plainEngineShowsTheLastCommit(String family, String heading, String query, @TempDir Path work)
            throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, family)
                .start()) {
            TestNode node = cluster.leader();
            Path programs = Files.readSymbolicLink(Path.of("/proc/" + node.enginePid() + "/exe"))
                    .resolveSibling("");
            commit(family, node);
            node.kill();
            Files.writeString(work.resolve("inspect.sh"), script(heading, query));
            Shell shell = new Shell(work, Map.of("ENGINE", programs.toString()));
            shell.run("cp -r " + node.directory().resolve("data") + " copy");

            // A user namespace hides the root account, which the engines refuse.
            assertThat(shell.run("PATH=$ENGINE:$PATH timeout 90 unshare --user bash inspect.sh"))
                    .contains("last-commit");
        }
    }

    private static void commit(String family, TestNode node) throws Exception {
        if (family.equals("mongodb")) {
            try (MongoClient client = Mongo.connect(node, "")) {
                client.getDatabase("lost").getCollection("notes").insertOne(new Document("_id", "last-commit"));
            }
        } else {
            node.execute(
                    "CREATE SCHEMA lost",
                    "CREATE TABLE lost.notes (id VARCHAR(20) PRIMARY KEY)",
                    "INSERT INTO lost.notes VALUES ('last-commit')");
        }
    }

    /** Returns one family's commands. The last one starts the client, and repeats until the engine answers. */
    private static String script(String heading, String query) throws Exception {
        String guide = Files.readString(Shell.REPOSITORY.resolve("docs/how-to/second-region.md"));
        String commands = guide.substring(guide.indexOf("\n# " + heading)).split("\n\n|\n```", 2)[0];
        int client = commands.lastIndexOf('\n') + 1;
        return commands.substring(0, client) + "until " + commands.substring(client) + " " + query
                + "; do kill -0 $! || exit 1; done; kill $!; wait";
    }
}
