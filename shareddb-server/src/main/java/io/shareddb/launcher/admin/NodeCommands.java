package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Output;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb node}. */
final class NodeCommands {
    private static final List<Column> COLUMNS = List.of(
            Column.of("NODE", "/id"),
            Column.of("KIND", "/kind"),
            Column.of("STATE", "/state"),
            Column.of("ADDRESS", "/address"),
            Column.of("VERSION", "/version"),
            Column.of("ENGINE", "/engine/product"),
            Column.of("", "/engine/version"),
            Column.of("STARTED", "/startedAt").as(Figures::time),
            Column.of("READS/S", "/readsPerSecond"),
            Column.of("DATA", "/disk/dataBytes").as(Figures::bytes),
            Column.of("RAFT LOG", "/disk/logBytes").as(Figures::bytes),
            Column.of("DISK", "/disk/totalBytes").as(Figures::bytes));
    private static final List<Column> STAGES = List.of(
            Column.of("COMMIT STAGE", "/name"),
            Column.of("P50", "/p50").as(Figures::millis),
            Column.of("P99", "/p99").as(Figures::millis));
    private static final List<Column> SETTINGS =
            List.of(Column.of("SETTING", "/name"), Column.of("VALUE", "/value"), Column.of("OTHER NODES", "/others"));

    private NodeCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "node",
                "List, add, remove, drain and reseed nodes.",
                new Listing(),
                new Show(),
                new AddCommand(),
                new RemoveCommand(),
                new DrainCommand(),
                new ResumeCommand(),
                new ReseedCommand());
    }

    /** {@code shareddb node list}. */
    @Command(name = "list", description = "List the nodes with their versions, engines and disks.")
    static final class Listing extends ClusterCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode nodes = cluster.call(ApiRequest.get("/v1/cluster")).path("nodes");
            output.list(nodes, nodes, COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb node show}. */
    @Command(name = "show", description = "Show the details of one node.")
    static final class Show extends ClusterCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode answer = cluster.call(ApiRequest.get("/v1/nodes/" + ApiRequest.encode(node)));
            output.fields(answer);
            if (output.forPeople()) {
                output.section(answer.path("stages"), STAGES);
                output.section(answer.path("settings"), SETTINGS);
            }
            return ExitCodes.OK;
        }
    }
}
