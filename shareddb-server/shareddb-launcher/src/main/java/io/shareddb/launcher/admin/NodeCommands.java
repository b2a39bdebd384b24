package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.admin.ChangeCommand.DestructiveCommand;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.ExitCodes.Help;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.SecondsConverter;
import io.shareddb.launcher.terminal.Terminal.ProgressBar;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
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
            Column.of("STARTED", "/startedAt").formattedWith(ValueFormats::time),
            Column.of("READS/S", "/readsPerSecond"),
            Column.of("DATA", "/disk/dataBytes").formattedWith(ValueFormats::bytes),
            Column.of("RAFT LOG", "/disk/logBytes").formattedWith(ValueFormats::bytes),
            Column.of("DISK", "/disk/totalBytes").formattedWith(ValueFormats::bytes));
    private static final List<Column> DISK_COLUMNS = List.of(
            Column.of("NODE", "/id"),
            Column.of("DATA", "/disk/dataBytes").formattedWith(ValueFormats::bytes),
            Column.of("RAFT LOG", "/disk/logBytes").formattedWith(ValueFormats::bytes),
            Column.of("HISTORY", "/disk/historyBytes").formattedWith(ValueFormats::bytes),
            Column.of("BACKUPS", "/disk/backupBytes").formattedWith(ValueFormats::bytes),
            Column.of("OTHER", "/disk/otherBytes").formattedWith(ValueFormats::bytes),
            Column.of("TOTAL", "/disk/usedBytes").formattedWith(ValueFormats::bytes),
            Column.of("FREE", "/disk/freeBytes").formattedWith(ValueFormats::bytes),
            Column.of("DISK", "/disk/totalBytes").formattedWith(ValueFormats::bytes),
            Column.of("MEASURED", "/disk/measuredAt").formattedWith(ValueFormats::time));

    private static final List<Column> STAGE_COLUMNS = List.of(
            Column.of("COMMIT STAGE", "/name"),
            Column.of("P50", "/p50").formattedWith(ValueFormats::millis),
            Column.of("P99", "/p99").formattedWith(ValueFormats::millis));
    private static final List<Column> SETTING_COLUMNS =
            List.of(Column.of("SETTING", "/name"), Column.of("VALUE", "/value"), Column.of("OTHER NODES", "/others"));

    private NodeCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "node",
                "List, add, remove, drain and reseed nodes.",
                new Listing(),
                new Show(),
                new Disk(),
                new Add(),
                new Remove(),
                new SafeToStop(),
                new Drain(),
                new Resume(),
                new Reseed());
    }

    private static ApiRequest nodeRequest(String method, String node, String action) {
        return ApiRequest.change(method, "/v1/nodes/" + ApiRequest.encode(node) + action, null);
    }

    @Command(name = "list", description = "List the nodes with their versions, engines and disks.")
    static final class Listing extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode nodes = cluster.call(ApiRequest.get("/v1/cluster")).path("nodes");
            output.printList(nodes, nodes, COLUMNS);
            return ExitCodes.OK;
        }
    }

    @Command(name = "show", description = "Show the details of one node.")
    static final class Show extends ApiCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get("/v1/nodes/" + ApiRequest.encode(node)));
            output.printFields(response);
            output.printSection(response.path("stages"), STAGE_COLUMNS);
            output.printSection(response.path("settings"), SETTING_COLUMNS);
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "disk",
            description = {
                "Show what uses the disk of each node.",
                "Each node measures its files about once a minute, or less often if it has very many. The free"
                        + " space is current."
            })
    static final class Disk extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode nodes = cluster.call(ApiRequest.get("/v1/cluster")).path("nodes");
            output.printList(nodes, nodes, DISK_COLUMNS);
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "add",
            description = {
                "Add a waiting node to the cluster.",
                "Start the new node first, with an empty data directory, the cluster's CLUSTER_SECRET"
                        + " and DISCOVERY=wait. A node that is started with PEERS joins without this command."
            })
    static final class Add extends ChangeCommand {
        @Parameters(
                paramLabel = "ADDRESS",
                description = "The host of the new node, or HOST:PORT if its CLUSTER_PORT is not 7071.")
        private String address = "";

        @Override
        Change change() {
            ApiRequest request = ApiRequest.change("POST", "/v1/nodes", Map.of("address", address));
            return new Change(request, result -> address + " has joined the cluster").longRunning();
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a node from the cluster permanently.",
                "The node may be running or down. If it is the leader, the cluster performs a"
                        + " switchover first. A removed node stops serving clients, and can rejoin only with an"
                        + " empty data directory."
            })
    static final class Remove extends DestructiveCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Option(
                names = "--force",
                description = "Remove the node even if the remaining nodes have no quorum. Writes then stop until"
                        + " enough nodes are up.")
        private boolean force;

        @Override
        Change change() {
            ApiRequest removal = nodeRequest("DELETE", node, "");
            return new Change(force ? removal.withParameter("force", true) : removal, result -> node + " is removed")
                    .destructive("This permanently removes " + node + " from the cluster.");
        }
    }

    @Command(
            name = "safe-to-stop",
            description = {
                "Wait until a node can stop without an outage.",
                "The command returns when all other nodes are healthy, and accept writes without this one. Run it"
                        + " before each stop of a rolling upgrade. The exit code is 7 if the cluster is healthy, but"
                        + " too small to spare the node."
            },
            exitCodeList = {Help.OK, Help.FAILED, Help.USAGE, Help.NOT_READY, Help.REFUSED, Help.NOT_ALLOWED})
    static final class SafeToStop extends ApiCommand {
        private static final long POLL_INTERVAL_MILLIS = 500;

        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                converter = SecondsConverter.class,
                defaultValue = "600",
                showDefaultValue = Visibility.ALWAYS,
                description = "The longest wait. With 0, the command checks once.")
        private int timeoutSeconds;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            ApiRequest request = ApiRequest.get("/v1/nodes/" + ApiRequest.encode(node) + "/safe-to-stop");
            ProgressBar progress = new ProgressBar(output.terminal());
            long startNanos = System.nanoTime();
            try {
                while (true) {
                    JsonNode verdict = check(request, cluster);
                    String reason = verdict.path("reason").asText();
                    if (verdict.path("safe").asBoolean()) {
                        progress.clear();
                        output.printMessage(verdict, node + " can stop now");
                        return ExitCodes.OK;
                    }
                    if (verdict.path("permanent").asBoolean()) {
                        throw new CommandException(ExitCodes.REFUSED, reason);
                    }
                    if (System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
                        throw new CommandException(ExitCodes.NOT_READY, node + " should not stop yet: " + reason);
                    }
                    progress.update(-1, "Waiting: " + reason, 0);
                    TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
                }
            } finally {
                progress.clear();
            }
        }

        /** Treats a missing answer as an obstacle, because the node that is asked may have just been started. */
        private static JsonNode check(ApiRequest request, ManagementClient cluster) throws InterruptedException {
            try {
                return cluster.call(request);
            } catch (UnreachableException | ApiException e) {
                if (e instanceof ApiException refusal && refusal.status() != 503) {
                    throw refusal;
                }
                return ManagementClient.JSON.createObjectNode().put("reason", e.getMessage());
            }
        }
    }

    @Command(
            name = "drain",
            description = {
                "Prepare a node for maintenance.",
                "A drained node hands over leadership and does not become the leader. Its /readyz probe"
                        + " fails until you resume or restart the node. The node continues to serve connected"
                        + " clients."
            })
    static final class Drain extends ChangeCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Override
        Change change() {
            return new Change(nodeRequest("POST", node, "/drain"), result -> node + " is drained");
        }
    }

    @Command(name = "resume", description = "Return a drained node to normal service.")
    static final class Resume extends ChangeCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Override
        Change change() {
            return new Change(nodeRequest("POST", node, "/resume"), result -> node + " is resumed");
        }
    }

    @Command(
            name = "reseed",
            description = {
                "Replace a node's data with a copy from another node.",
                "The node serves no reads until the reseed is complete."
            })
    static final class Reseed extends DestructiveCommand {
        @Parameters(paramLabel = "NODE", description = "The name of the node.")
        private String node = "";

        @Override
        Change change() {
            return new Change(nodeRequest("POST", node, "/reseed"), result -> node + " is reseeded")
                    .longRunning()
                    .destructive("This deletes the data of " + node + " and copies it again from another node.");
        }
    }
}
