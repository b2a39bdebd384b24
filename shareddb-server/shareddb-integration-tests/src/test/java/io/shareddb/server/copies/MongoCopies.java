package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.node.config.Setting;
import io.shareddb.server.container.Guide;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.server.proxy.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.Document;

/** MongoDB's part of the matrix. The import follows its guide. */
final class MongoCopies implements CopyFamily {
    /** No route refuses these objects. Their changes follow the backup, so that a restore replays them. */
    private static final Obstacle REPLAYED = new Obstacle(
            "second.",
            "",
            Set.of(),
            MongoCopyDatabase.IN_SECOND + Mongo.script("mongodb-objects.txt"),
            MongoCopyDatabase.IN_SECOND + Mongo.script("mongodb-changes.txt"),
            MongoCopyDatabase.IN_SECOND + "{dropDatabase: 1}");

    private static final Obstacle EQUIVALENT_INDEXES = new Obstacle(
            "awkward.twins",
            "Drop all but one",
            Set.of(Route.RESEED),
            "",
            "{dropIndexes: 'twins', index: ['a2', 'b2']}",
            "{drop: 'twins'}\n"
                    + Mongo.script("mongodb-objects.txt")
                            .lines()
                            .filter(line -> line.contains("'twins'"))
                            .collect(Collectors.joining("\n")));

    private static final List<Obstacle> REFUSED_BY_TOOLS = List.of(
            refused("awkward.converted", "$out", "{drop: 'converted'}"),
            refused("awkward.capped", "Raise the cap", "{collMod: 'capped', cappedMax: 3}"),
            refused("awkward.twins", "Drop the index", "{dropIndexes: 'twins', index: ['a2', 'b2', 'text']}"),
            refused("awkward.series", "unhide", "{collMod: 'series', index: {name: 'm_1_t_1', hidden: false}}"),
            refused(
                    "second.series",
                    "Create",
                    "{createIndexes: 'series', indexes: [{name: 'm_1_t_1', key: {m: 1, t: 1}}]}"),
            refused("second.converted", "$out", "{drop: 'converted'}"),
            refused("second.twins", "Drop the index", "{dropIndexes: 'twins', index: ['b2', 'text']}"));

    /** Returns an obstacle that the scripts contain already. */
    private static Obstacle refused(String name, String advice, String remedy) {
        String database = name.startsWith("second") ? MongoCopyDatabase.IN_SECOND : "";
        return new Obstacle(name, advice, Set.of(Route.IMPORT), "", database + remedy, "");
    }

    @Override
    public TestCluster.Builder cluster() {
        return TestCluster.builder().set(Setting.ENGINE_FAMILY, "mongodb");
    }

    /** A reseed needs two other voters, so the leader is never the only donor. */
    @Override
    public Set<Route> routes() {
        return EnumSet.complementOf(EnumSet.of(
                Route.RESEED_BY_REPLAY,
                Route.RESTORE_OF_SQL,
                Route.RESEED_BY_ROWS,
                Route.REBUILD_FROM_ROWS,
                Route.RESEED_FROM_LEADER));
    }

    @Override
    public Database database(TestCluster cluster) {
        return new MongoCopyDatabase(cluster);
    }

    @Override
    public String awkwardScript() {
        return Mongo.script("mongodb.txt") + Mongo.script("mongodb-objects.txt");
    }

    @Override
    public String damageScript() {
        return "{dropDatabase: 1}\n{insert: 'view', documents: [{}]}\n{create: 'plain', viewOn: 'view'}";
    }

    @Override
    public List<Obstacle> obstacles(Route route) {
        return switch (route) {
            case IMPORT -> REFUSED_BY_TOOLS;
            case RESEED -> List.of(EQUIVALENT_INDEXES);
            default -> List.of(REPLAYED);
        };
    }

    @Override
    public void move(Cell cell, Path directory) throws Exception {
        String program = Mongo.path(cell.route() == Route.UPGRADE ? "mongod-8.0" : "mongod");
        try (TestCluster source =
                cluster().nodes(1).set(Setting.ENGINE_BINARY, program).start()) {
            Database database = database(source);
            database.execute(awkwardScript());
            cell.begin(database);
            if (cell.route() == Route.UPGRADE) {
                upgrade(cell, source);
            } else {
                importFrom(cell, source, directory);
            }
            cell.settle(database);
        }
    }

    private void upgrade(Cell cell, TestCluster cluster) throws Exception {
        Map<String, String> expected = database(cluster).read();
        cluster.node(0).stop();
        cluster.node(0).set(Setting.ENGINE_BINARY, Mongo.path("mongod")).start();
        cluster.awaitReady();
        try (MongoClient client = Mongo.connect(cluster)) {
            MongoDatabase admin = client.getDatabase("admin");
            List<Integer> version =
                    admin.runCommand(new Document("buildInfo", 1)).getList("versionArray", Integer.class);
            Mongo.run(
                    admin,
                    "{setFeatureCompatibilityVersion: '%d.%d', confirm: true}"
                            .formatted(version.get(0), version.get(1)));
        }
        cell.compare(expected, database(cluster));
    }

    private void importFrom(Cell cell, TestCluster source, Path directory) throws Exception {
        try (TestCluster target = cluster().nodes(1).start()) {
            database(source).execute(REPLAYED.create() + REPLAYED.remedy());
            for (String name : List.of("awkward", "second")) {
                List<String> shell = List.of(
                        "env",
                        "-C",
                        Launcher.REPOSITORY.toString(),
                        "HOME=" + directory,
                        "DATABASE=" + name,
                        "SOURCE=" + source.connectionString(),
                        "TARGET=" + target.connectionString(),
                        "bash",
                        "-ec");
                cell.overcome(database(source), () -> failure(shell, "check.js", directory));
                assertThat(failure(shell, "mongorestore", directory)).isEmpty();
            }
            cell.compare(database(source).read(), database(target));
        }
    }

    /** Runs the guide's block that contains {@code text}, and returns its output if it fails. */
    private static Optional<String> failure(List<String> shell, String text, Path directory) throws Exception {
        List<String> command = new ArrayList<>(shell);
        command.add(Guide.block("move-mongodb.md", text));
        Programs.Result result = Programs.execute(directory, "", command);
        return result.exitCode() == 0 ? Optional.empty() : Optional.of(result.output());
    }
}
