package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb engine-setting}. */
final class EngineSettingCommands {

    private static final String PATH = "/v1/engine/settings";

    private static final List<Column> COLUMNS = List.of(
            Column.of("SETTING", "/name"),
            Column.of("VALUE", "/value"),
            Column.of("CONFIGURED", "/configured"),
            Column.of("NEEDS RESTART", "/restart").formattedWith(ValueFormats::yesNo),
            Column.of("STATE", "/state").formattedWith(JsonNode::asText));

    private EngineSettingCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "engine-setting",
                "List and change the settings of the database engine on all nodes.",
                new Listing(),
                new Set(),
                new Reset());
    }

    /** Describes how the nodes differ from the leader, or returns an empty string if none does. */
    private static String describeState(JsonNode setting) {
        List<String> parts = new ArrayList<>();
        if (!setting.path("pendingRestart").isEmpty()) {
            parts.add("pending restart on " + ValueFormats.list(setting.path("pendingRestart")));
        }
        setting.path("nodeValues").forEachEntry((node, value) -> parts.add(node + " has its own value " + value));
        setting.path("nodes").forEachEntry((node, value) -> {
            if (!setting.path("nodeValues").has(node)) {
                parts.add(node + " uses " + value);
            }
        });
        setting.path("refused").forEachEntry((node, reason) -> parts.add(node + " refuses it: " + reason.asText()));
        return String.join("; ", parts);
    }

    /** Describes the outcome of a change, and the next step if there is one. */
    private static String describeChange(JsonNode result, String participle) {
        List<String> lines = new ArrayList<>();
        boolean pending = false;
        for (JsonNode setting : result.path("items")) {
            String state = describeState(setting);
            lines.add(setting.path("name").asText() + " is " + participle + (state.isEmpty() ? "" : "; " + state));
            pending |= !setting.path("pendingRestart").isEmpty();
        }
        if (!result.path("missing").isEmpty()) {
            lines.add("No answer from " + ValueFormats.list(result.path("missing"))
                    + ". A node receives the change when it reconnects.");
        }
        result.path("warnings").forEach(warning -> lines.add(warning.asText()));
        if (pending) {
            lines.add("To apply the pending settings, run: shareddb cluster restart --pending");
        }
        return String.join(System.lineSeparator(), lines);
    }

    @Command(name = "list", description = "List the settings that were changed, or that differ between nodes.")
    static final class Listing extends ApiCommand {

        @Parameters(
                arity = "0..1",
                paramLabel = "TEXT",
                description = "List all settings whose name contains this text.")
        private @Nullable String text;

        @Option(names = "--all", description = "List all settings that can be changed.")
        private boolean all;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            ObjectNode response = (ObjectNode) cluster.call(ApiRequest.get(PATH));
            if (!response.path("missing").isEmpty()) {
                output.terminal().printToStderr("No settings from: " + ValueFormats.list(response.path("missing")));
            }
            List<JsonNode> selected =
                    response.path("items").valueStream().filter(this::matches).toList();
            if (selected.isEmpty() && text != null) {
                throw new CommandException(ExitCodes.REFUSED, "no setting that can be changed contains " + text);
            }
            if (selected.isEmpty() && output.isHumanReadable()) {
                output.printMessage(response, "No engine setting was changed. Add --all to list all of them.");
                return ExitCodes.OK;
            }
            response.putArray("items").addAll(selected);
            List<JsonNode> rows = selected.stream()
                    .<JsonNode>map(setting -> setting.<ObjectNode>deepCopy().put("state", describeState(setting)))
                    .toList();
            output.printList(response, rows, COLUMNS);
            return ExitCodes.OK;
        }

        private boolean matches(JsonNode setting) {
            if (text != null) {
                return normalize(setting.path("name").asText()).contains(normalize(text));
            }
            return all
                    || setting.hasNonNull("configured")
                    || !describeState(setting).isEmpty();
        }

        private static String normalize(String name) {
            return name.toLowerCase(Locale.ROOT).replace('-', '_');
        }
    }

    /** A change for all nodes or for one. */
    abstract static class SettingChange extends ChangeCommand {

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "Change only this node's own value. This works for resources, such as memory.")
        private @Nullable String node;

        Change change(Map<String, ? extends @Nullable String> values, String participle) {
            Map<String, @Nullable Object> body = new HashMap<>();
            body.put("values", values);
            body.put("node", node);
            return new Change(ApiRequest.change("PATCH", PATH, body), result -> describeChange(result, participle));
        }
    }

    @Command(name = "set", description = "Validate settings, and store them for all nodes.")
    static final class Set extends SettingChange {

        @Parameters(arity = "1..*", paramLabel = "SETTING=VALUE", description = "The settings and their new values.")
        private Map<String, String> values = new LinkedHashMap<>();

        @Override
        Change change() {
            return change(values, "changed");
        }
    }

    @Command(name = "reset", description = "Return settings to ENGINE_OPTIONS or their defaults.")
    static final class Reset extends SettingChange {

        @Parameters(arity = "1..*", paramLabel = "SETTING", description = "The names of the settings.")
        private List<String> names = List.of();

        @Override
        Change change() {
            Map<String, @Nullable String> values = new LinkedHashMap<>();
            names.forEach(name -> values.put(name, null));
            return change(values, "reset");
        }
    }
}
