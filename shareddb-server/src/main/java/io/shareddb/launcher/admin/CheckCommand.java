package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code shareddb cluster check}. */
@Command(
        name = "check",
        description = {
            "Run a self-check, which compares the data of all nodes.",
            "The self-check does not block writes. With --wait or --last, the exit code is 9 if the"
                    + " nodes differ or the comparison is incomplete."
        },
        exitCodeList = {
            ExitCodes.Help.OK,
            ExitCodes.Help.FAILED,
            ExitCodes.Help.USAGE,
            ExitCodes.Help.UNREACHABLE,
            ExitCodes.Help.REFUSED,
            ExitCodes.Help.NOT_ALLOWED,
            ExitCodes.Help.CHECK_FAILED
        })
final class CheckCommand extends ChangeCommand {
    private static final String PATH = "/v1/check";

    @Option(names = "--repair", description = "Reseed the nodes that differ from the majority. In a script, add --yes.")
    private boolean repair;

    @Option(names = "--last", description = "Show the report of the last self-check instead of starting one.")
    private boolean last;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        if (last && repair) {
            throw new CommandException(
                    ExitCodes.USAGE, "--last and --repair were both given (expected: only one of them)");
        }
        return last ? print(cluster.call(ApiRequest.get(PATH)), output) : super.run(cluster, output);
    }

    @Override
    ApiRequest request() {
        return ApiRequest.change("POST", PATH, Map.of("repair", repair));
    }

    @Override
    void confirm(Output output) {
        if (repair) {
            confirmation.ask(output, "This replaces the data of every node that differs from the majority.");
        }
    }

    @Override
    boolean isLong() {
        return true;
    }

    @Override
    String sentence(JsonNode result) {
        return (last ? result.path("endedAt").asText() + ": " : "")
                + result.path("summary").asText();
    }

    @Override
    int finish(JsonNode operation, ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode result = operation.path("result");
        try {
            JsonNode report = cluster.call(ApiRequest.get(PATH));
            return print(report.path("endedAt").equals(result.path("endedAt")) ? report : result, output);
        } catch (ApiException e) { // the details need the scope admin
            return print(result, output);
        }
    }

    private int print(JsonNode report, Output output) {
        output.answer(report, sentence(report));
        output.section(
                report.path("differences"),
                List.of(
                        Column.of("KIND", "/kind"),
                        Column.of("NAME", "/name"),
                        Column.of("DIFFERS IN", "/aspect"),
                        Column.of("MINORITY", "/minority").as(CheckCommand::names),
                        Column.of("MAJORITY", "/majority").as(CheckCommand::names)));
        output.section(
                rows(report),
                List.of(
                        Column.of("TABLE", "/table"),
                        Column.of("KEY", "/key"),
                        Column.of("NODE", "/node"),
                        Column.of("COUNT", "/count"),
                        Column.of("VALUES", "/values").as(JsonNode::asText)));
        output.section(
                report.path("skipped"),
                List.of(
                        Column.of("NOT COMPARED", "/name"),
                        Column.of("REASON", "/reason").as(JsonNode::asText)));
        return Set.of("equal", "repaired").contains(report.path("outcome").asText())
                ? ExitCodes.OK
                : ExitCodes.CHECK_FAILED;
    }

    private static JsonNode rows(JsonNode report) {
        ArrayNode lines = JsonNodeFactory.instance.arrayNode();
        for (JsonNode difference : report.path("differences")) {
            String table = difference.path("name").asText();
            for (JsonNode row : difference.path("rows")) {
                row.path("versions").forEach(version -> lines.addObject()
                        .put("table", table)
                        .put("key", pairs(row.path("key")))
                        .put("node", version.path("node").asText())
                        .put("count", version.path("count").asLong())
                        .put("values", pairs(version.path("values"))));
            }
            if (difference.path("moreRows").asBoolean()) {
                lines.addObject().put("table", table).put("key", "(more rows differ)");
            }
        }
        return lines;
    }

    private static String pairs(JsonNode values) {
        return values.propertyStream()
                .map(column -> column.getKey() + "=" + column.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String names(JsonNode nodes) {
        return nodes.isEmpty()
                ? "none"
                : nodes.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    }
}
