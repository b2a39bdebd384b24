package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import io.shareddb.launcher.terminal.ValueFormats;
import io.shareddb.log.value.Lists;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb cluster}, and {@code shareddb status}. */
final class ClusterCommands {
    private ClusterCommands() {}

    /** Returns the command group, with {@code recover} as its last subcommand. */
    static CommandLine group(CommandLine recover) {
        return CommandGroup.of(
                "cluster",
                "Change the leader, or restart, check, restore or recover the cluster.",
                new Switchover(),
                new Restart(),
                new Check(),
                new Restore(),
                new PromoteCommand(),
                recover);
    }

    @Command(
            name = "switchover",
            description = {
                "Make another node the leader.",
                "The command waits until the new leader is ready. Clients usually pause for less than two"
                        + " seconds. A session gets an error if it had state that only the previous leader holds,"
                        + " such as a temporary table."
            })
    static final class Switchover extends ChangeCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NODE",
                description = "The new leader. Default: the most suitable follower.")
        private @Nullable String node;

        @Option(names = "--force", description = "Roll back the work that has not ended within SWITCHOVER_WAIT.")
        private boolean force;

        @Override
        Change change() {
            Map<String, Object> body = new HashMap<>();
            body.put("to", node);
            body.put("force", force);
            ApiRequest request = ApiRequest.change("POST", "/v1/cluster/switchover", body);
            return new Change(request, result -> result.path("leader").asText(String.valueOf(node)) + " is the leader");
        }
    }

    @Command(
            name = "restart",
            description = {
                "Restart the engines one at a time, with the leader last.",
                "The restart applies pending settings and an installed patch release. Clients stay connected, and"
                        + " pause for one switchover. Each node waits until all others are healthy. The restart"
                        + " continues if you end the command. To stop it, find its ID with 'shareddb operation list',"
                        + " and cancel that operation. The steps that it has completed remain."
            })
    static final class Restart extends ChangeCommand {
        @Option(names = "--pending", description = "Restart only the engines with a setting that waits for a restart.")
        private boolean pending;

        @Option(names = "--force", description = "Abort the work that has not ended within SWITCHOVER_WAIT.")
        private boolean force;

        @Override
        Change change() {
            return new Change(
                    ApiRequest.change("POST", "/v1/cluster/restart", Map.of("pending", pending, "force", force)),
                    result -> result.path("restarted").isEmpty()
                            ? "No engine needed a restart"
                            : "Restarted the engines of " + ValueFormats.list(result.path("restarted")));
        }
    }

    @Command(
            name = "check",
            description = {
                "Run a self-check, which compares the data of all nodes.",
                "The self-check does not block writes. With --wait or --last, the exit code is 9 if the"
                        + " comparison is incomplete or has found a difference, unless --repair or --source has"
                        + " removed it."
            },
            exitCodeList = {
                Help.OK,
                Help.FAILED,
                Help.USAGE,
                Help.UNREACHABLE,
                Help.REFUSED,
                Help.NOT_ALLOWED,
                Help.CHECK_FAILED
            })
    static final class Check extends DestructiveCommand {
        private static final String PATH = "/v1/check";

        @Option(
                names = "--repair",
                negatable = true,
                description = "Reseed the followers that differ from both the leader and a majority. The default is"
                        + " CHECK_REPAIR. In a script, add --yes to --repair.")
        private @Nullable Boolean repair;

        @Option(
                names = "--source",
                paramLabel = "NODE",
                description = "Reseed all nodes that differ from this node, even the leader. In a script, add --yes.")
        private @Nullable String source;

        @Option(names = "--last", description = "Show the report of the last self-check instead of starting one.")
        private boolean showLast;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            if (showLast && asksForRepair()) {
                throw new CommandException(
                        ExitCodes.USAGE, "--last was given with --repair or --source (expected: only one of them)");
            }
            return showLast ? printReport(cluster.call(ApiRequest.get(PATH)), output) : super.run(cluster, output);
        }

        @Override
        Change change() {
            Map<String, Object> body = new HashMap<>();
            Optional.ofNullable(repair).ifPresent(value -> body.put("repair", value));
            Optional.ofNullable(source).ifPresent(node -> body.put("source", node));
            Change change = new Change(ApiRequest.change("POST", PATH, body), this::successMessage).longRunning();
            return asksForRepair()
                    ? change.destructive("This replaces the data of every node that differs from "
                            + (source == null ? "both the leader and a majority." : source + "."))
                    : change;
        }

        private boolean asksForRepair() {
            return Boolean.TRUE.equals(repair) || source != null;
        }

        private String successMessage(JsonNode result) {
            return (showLast ? result.path("endedAt").asText() + ": " : "")
                    + result.path("summary").asText();
        }

        @Override
        int printResult(Change change, JsonNode operation, ManagementClient cluster, Output output)
                throws InterruptedException {
            JsonNode result = operation.path("result");
            try {
                JsonNode report = cluster.call(ApiRequest.get(PATH));
                return printReport(report.path("endedAt").equals(result.path("endedAt")) ? report : result, output);
            } catch (ApiException e) { // The detailed report requires the admin scope.
                return printReport(result, output);
            }
        }

        private int printReport(JsonNode report, Output output) {
            output.printMessage(report, successMessage(report));
            output.printSection(
                    report.path("differences"),
                    List.of(
                            Column.of("KIND", "/kind"),
                            Column.of("NAME", "/name"),
                            Column.of("DIFFERS IN", "/aspect"),
                            Column.of("MINORITY", "/minority").formattedWith(Check::formatNames),
                            Column.of("MAJORITY", "/majority").formattedWith(Check::formatNames)));
            output.printSection(
                    differingRows(report),
                    List.of(
                            Column.of("TABLE", "/table"),
                            Column.of("KEY", "/key"),
                            Column.of("NODE", "/node"),
                            Column.of("COUNT", "/count"),
                            Column.of("VALUES", "/values").formattedWith(JsonNode::asText)));
            output.printSection(
                    report.path("skipped"),
                    List.of(
                            Column.of("NOT COMPARED", "/name"),
                            Column.of("REASON", "/reason").formattedWith(JsonNode::asText)));
            String outcome = report.path("outcome").asText();
            // A script that has not asked for a repair must still learn of the difference.
            return outcome.equals("equal") || (outcome.equals("repaired") && (showLast || asksForRepair()))
                    ? ExitCodes.OK
                    : ExitCodes.CHECK_FAILED;
        }

        private static JsonNode differingRows(JsonNode report) {
            ArrayNode lines = JsonNodeFactory.instance.arrayNode();
            for (JsonNode difference : report.path("differences")) {
                String table = difference.path("name").asText();
                for (JsonNode row : difference.path("rows")) {
                    row.path("versions")
                            .forEach(version -> lines.addObject()
                                    .put("table", table)
                                    .put("key", formatPairs(row.path("key")))
                                    .put("node", version.path("node").asText())
                                    .put("count", version.path("count").asLong())
                                    .put("values", formatPairs(version.path("values"))));
                }
                if (difference.path("moreRows").asBoolean()) {
                    lines.addObject().put("table", table).put("key", "(more rows differ)");
                }
            }
            return lines;
        }

        private static String formatPairs(JsonNode values) {
            return values.propertyStream()
                    .map(column -> column.getKey() + "=" + column.getValue())
                    .collect(Collectors.joining(", "));
        }

        private static String formatNames(JsonNode nodes) {
            return nodes.isEmpty() ? "none" : ValueFormats.list(nodes);
        }
    }

    @Command(
            name = "restore",
            description = {
                "Restore the data to a transaction, a time or a backup.",
                "A restore keeps the transaction history, so a second restore can reverse it. Use"
                        + " --dry-run first to see the rows that would change."
            })
    static final class Restore extends DestructiveCommand {
        private static final List<Column> COLUMNS = List.of(
                Column.of("TABLE", "/name"),
                Column.of("ACTION", "/action"),
                Column.of("INSERTS", "/inserted"),
                Column.of("UPDATES", "/updated"),
                Column.of("DELETES", "/deleted"));

        @Option(
                names = "--at",
                required = true,
                paramLabel = "SEQ|TIME|BACKUP",
                description = "A sequence number, a time such as 2026-12-01T10:00Z, or the ID or name of a backup.")
        private String restorePoint = "";

        @Option(
                names = "--table",
                split = Lists.NAME_SEPARATOR,
                splitSynopsisLabel = ",",
                paramLabel = "DATABASE[.TABLE]",
                description = "Restore only these databases or tables.")
        private List<String> tables = new ArrayList<>();

        private boolean restoresDump;
        private Optional<Instant> time = Optional.empty();

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            time = OptionValues.restoreTime(cluster, restorePoint);
            if (!isSeq() && time.isEmpty()) {
                JsonNode backup = cluster.call(ApiRequest.get(BackupCommands.path(restorePoint)));
                // An uploaded archive of data files replaces all data, like any other backup.
                restoresDump = backup.path("kind").asText().equals("uploaded")
                        && !backup.path("file").asText().contains(".tar");
            }
            return super.run(cluster, output);
        }

        @Override
        Change change() {
            return new Change(request(), this::successMessage)
                    .longRunning()
                    .destructive("This restores " + describeScope() + " to " + describeTarget() + ".");
        }

        private String describeScope() {
            if (!tables.isEmpty()) {
                return "the data of " + String.join(", ", tables);
            }
            return restoresDump ? "only the data that the dump contains" : "all data";
        }

        private ApiRequest request() {
            if (isSeq()) {
                return ApiRequest.change("POST", "/v1/restore", Map.of("toSeq", restorePoint, "only", tables));
            }
            return time.isPresent()
                    ? ApiRequest.change(
                            "POST", "/v1/restore", Map.of("toTime", time.get().toString(), "only", tables))
                    : ApiRequest.change("POST", BackupCommands.path(restorePoint) + "/restore", Map.of("only", tables));
        }

        private String successMessage(JsonNode result) {
            if (result.path("tables").isEmpty() && result.path("definitions").isEmpty()) {
                return "The data already matches " + describeTarget() + ", so nothing was changed.";
            }
            StringBuilder warnings = new StringBuilder();
            result.path("warnings")
                    .forEach(text -> warnings.append(text.asText()).append(System.lineSeparator()));
            return warnings + "Restored the data to " + describeTarget() + ". The restore was committed as transaction "
                    + result.path("seq").asText() + "." + System.lineSeparator()
                    + "To reverse it, run: shareddb cluster restore --at "
                    + result.path("undoSeq").asText()
                    + (tables.isEmpty() ? "" : " --table " + String.join(",", tables));
        }

        @Override
        void printDryRunDetails(JsonNode preview, Output output) {
            if (!output.isHumanReadable()) {
                return;
            }
            output.printSection(preview.path("tables"), COLUMNS);
            List<String> lines = new ArrayList<>(List.of(""));
            for (JsonNode table : preview.path("tables")) {
                if (!table.path("examples").isEmpty()) {
                    lines.add(table.path("name").asText() + " " + table.path("columns") + ", first rows:");
                }
                table.path("examples")
                        .forEach(row -> lines.add(
                                "  " + formatRow(row.path("before")) + " -> " + formatRow(row.path("after"))));
            }
            preview.path("definitions").forEach(ddl -> lines.add(ddl.asText()));
            if (preview.path("allowed").asBoolean()) {
                lines.add("The restore will take about " + ValueFormats.seconds(preview.path("seconds")) + ".");
            }
            lines.forEach(line -> output.terminal().print(line.replaceAll("\\p{Cc}", "?")));
        }

        private static String formatRow(JsonNode row) {
            return row.isArray() ? row.toString() : "no row";
        }

        private boolean isSeq() {
            return restorePoint.matches("\\d+");
        }

        private String describeTarget() {
            if (isSeq()) {
                return "its state after transaction " + restorePoint;
            }
            return (time.isPresent() ? "its state at " : "its state in backup ") + restorePoint;
        }
    }

    @Command(
            name = "status",
            description = {
                "Show the health of the cluster and of each node.",
                "The exit code is 6 if the cluster has no leader."
            })
    static final class Status extends ApiCommand {
        @Option(
                names = {"-f", "--follow"},
                description = "Refresh the status every second until you press Ctrl-C.")
        private boolean follow;

        @Option(
                names = "--history",
                paramLabel = "PERIOD",
                description = "Show the throughput, latency and lag over a period, such as 15m or 24h.")
        private @Nullable String historyPeriod;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            if (historyPeriod != null) {
                printMetrics(cluster.call(ApiRequest.get("/v1/metrics").withParameter("range", historyPeriod)), output);
                return ExitCodes.OK;
            }
            while (follow) {
                String text;
                try {
                    text = ClusterSummary.format(cluster.call(ApiRequest.get("/v1/cluster")), output.terminal());
                } catch (ApiException | UnreachableException e) { // Keep polling, because the node may recover.
                    text = String.valueOf(e.getMessage());
                }
                output.terminal().redraw(text);
                TimeUnit.SECONDS.sleep(1);
            }
            JsonNode response = cluster.call(ApiRequest.get("/v1/cluster"));
            if (output.isHumanReadable()) {
                output.terminal().print(ClusterSummary.format(response, output.terminal()));
                printBackupSummary(cluster, output);
            } else {
                output.printList(response, response.path("nodes"), ClusterSummary.NODE_COLUMNS);
            }
            return ClusterSummary.hasLeader(response) ? ExitCodes.OK : ExitCodes.UNREACHABLE;
        }

        private static void printBackupSummary(ManagementClient cluster, Output output) throws InterruptedException {
            String text;
            try {
                text = BackupCommands.summary(cluster.call(ApiRequest.get("/v1/backups")));
            } catch (ApiException | UnreachableException e) {
                text = "Cannot list the backups: " + e.getMessage();
            }
            output.terminal().print(System.lineSeparator() + text);
        }

        /** Prints the response of {@code GET /v1/metrics} with a row for each time and a column for each series. */
        private static void printMetrics(JsonNode response, Output output) {
            List<Column> columns = new ArrayList<>();
            columns.add(Column.of("TIME", "/time").formattedWith(ValueFormats::time));
            List<String> names = new ArrayList<>();
            response.path("series").fieldNames().forEachRemaining(names::add);
            names.forEach(name -> columns.add(Column.of(heading(name), "/" + name)));
            ArrayNode rows = ManagementClient.JSON.createArrayNode();
            JsonNode times = response.path("times");
            for (int i = 0; i < times.size(); i++) {
                ObjectNode row = rows.addObject();
                row.put("time", Instant.ofEpochSecond(times.get(i).asLong()).toString());
                for (String name : names) {
                    row.set(name, response.path("series").path(name).path(i));
                }
            }
            output.printList(response, rows, columns);
        }

        private static String heading(String series) {
            return series.toUpperCase(Locale.ROOT)
                    + switch (series) {
                        case "writes", "reads" -> "/S";
                        case "p50", "p99" -> " MS";
                        default -> " BEHIND";
                    };
        }
    }
}
