package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.CommandException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code shareddb config}. */
@Command(
        name = "config",
        description = "Shows the settings of the cluster, and changes those that can change while it runs.",
        subcommands = {
            ConfigCommand.Get.class,
            ConfigCommand.Set.class,
            ConfigCommand.Reset.class,
            ConfigCommand.Access.class,
            ConfigCommand.CheckAddress.class
        })
final class ConfigCommand extends ClusterCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("SETTING", "/name"),
            Column.of("VALUE", "/value"),
            Column.of("DEFAULT", "/default"),
            Column.of("SOURCE", "/source"),
            Column.of("RESTART", "/restart").as(Figures::yes),
            Column.of("MEANING", "/description"));

    private static List<JsonNode> settings(JsonNode answer) {
        List<JsonNode> settings = new ArrayList<>();
        answer.path("groups").forEach(group -> group.path("settings").forEach(settings::add));
        return settings;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode answer = cluster.call(ApiRequest.get("/v1/settings"));
        output.list(answer, settings(answer), COLUMNS);
        return ExitCodes.OK;
    }

    /** {@code shareddb config get}. */
    @Command(name = "get", description = "Prints the value of one setting.")
    static final class Get extends ClusterCommand {
        @Parameters(paramLabel = "SETTING", description = "Its name.")
        private String name = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            Optional<JsonNode> setting = settings(cluster.call(ApiRequest.get("/v1/settings"))).stream()
                    .filter(one -> one.path("name").asText().equalsIgnoreCase(name))
                    .findFirst();
            JsonNode found = setting.orElseThrow(() ->
                    new CommandException(ExitCodes.REFUSED, name + " (expected: a setting, see shareddb config)"));
            output.answer(found, found.path("value").asText());
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb config set}. */
    @Command(name = "set", description = "Changes settings on all nodes at once.")
    static final class Set extends ChangeCommand {
        @Parameters(arity = "1..*", paramLabel = "SETTING=VALUE", description = "What to change.")
        private Map<String, String> values = new LinkedHashMap<>();

        @Override
        ApiRequest request() {
            return ApiRequest.change("PATCH", "/v1/settings", values);
        }

        @Override
        String sentence(JsonNode result) {
            return String.join(", ", values.keySet()) + (values.size() == 1 ? " is changed" : " are changed");
        }
    }

    /** {@code shareddb config reset}. */
    @Command(name = "reset", description = "Goes back to what each node was started with.")
    static final class Reset extends ChangeCommand {
        @Parameters(arity = "1..*", paramLabel = "SETTING", description = "Which ones.")
        private List<String> names = List.of();

        @Override
        ApiRequest request() {
            Map<String, @Nullable String> values = new HashMap<>();
            names.forEach(name -> values.put(name, null));
            return ApiRequest.change("PATCH", "/v1/settings", values);
        }

        @Override
        String sentence(JsonNode result) {
            return String.join(", ", names) + (names.size() == 1 ? " is" : " are") + " as each node was started";
        }
    }

    /** {@code shareddb config access}. */
    @Command(name = "access", description = "Shows which addresses may connect, and the certificates in use.")
    static final class Access extends ClusterCommand {
        private static final List<Column> RULES = List.of(
                Column.of("ADDRESS", "/address"), Column.of("PORTS", "/ports"), Column.of("MEANING", "/description"));
        private static final List<Column> CERTIFICATES = List.of(
                Column.of("CERTIFICATE", "/name"),
                Column.of("ISSUER", "/issuer"),
                Column.of("EXPIRES", "/expires").as(Figures::time));

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode answer = cluster.call(ApiRequest.get("/v1/access"));
            output.list(answer, answer.path("rules"), RULES);
            output.section(answer.path("certificates"), CERTIFICATES);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb config check-address}. */
    @Command(
            name = "check-address",
            description = "Tells whether clients at an address may connect, and by which rule.")
    static final class CheckAddress extends ClusterCommand {
        @Parameters(paramLabel = "ADDRESS", description = "For example 10.0.4.31.")
        private String address = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode answer = cluster.call(ApiRequest.get("/v1/access/check").with("address", address));
            List<String> ports = new ArrayList<>();
            answer.path("ports").forEach(port -> ports.add(port.asText()));
            output.answer(
                    answer,
                    ports.isEmpty()
                            ? address + " may not connect"
                            : address + " may connect to " + String.join(", ", ports) + " by the rule "
                                    + answer.path("rule").asText());
            return ports.isEmpty() ? ExitCodes.REFUSED : ExitCodes.OK;
        }
    }
}
