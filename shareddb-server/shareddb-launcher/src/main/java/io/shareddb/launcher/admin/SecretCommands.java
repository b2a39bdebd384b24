package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb secret}. */
final class SecretCommands {
    private static final List<Column> COLUMNS = List.of(
            Column.of("SECRET", "/name"),
            Column.of("VERSION", "/version"),
            Column.of("CHANGED", "/changedAt").formattedWith(ValueFormats::time),
            Column.of("CHANGED BY", "/changedBy"),
            Column.of("READ", "/readAt").formattedWith(ValueFormats::time),
            Column.of("READ BY", "/readBy"));

    private SecretCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "secret",
                "Store and read secrets for applications.",
                new Listing(),
                new Get(),
                new Set(),
                new Delete());
    }

    private static String path(String name) {
        return "/v1/secrets/" + ApiRequest.encode(name);
    }

    /** {@code shareddb secret list}. */
    @Command(name = "list", description = "List the secrets without their values.")
    static final class Listing extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get("/v1/secrets"));
            output.printList(response, response.path("items"), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb secret get}. */
    @Command(name = "get", description = "Print the value of a secret.")
    static final class Get extends ApiCommand {
        @Parameters(paramLabel = "SECRET", description = "The name of the secret.")
        private String name = "";

        @Option(
                names = "--version",
                paramLabel = "VERSION",
                description = "The version to print. Default: the latest version.")
        private @Nullable Integer version;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get(path(name)).withParameter("version", version));
            output.printMessage(response, response.path("value").asText());
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb secret set}. */
    @Command(
            name = "set",
            description = {
                "Store a secret.",
                "The command prompts for the value on a terminal. Otherwise, it reads standard input"
                        + " and removes one trailing line break."
            })
    static final class Set extends ApiCommand {
        @Parameters(paramLabel = "SECRET", description = "The name of the secret.")
        private String name = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            String value = output.terminal().isStdinTerminal()
                    ? output.terminal()
                            .promptPassword("Value of " + name + ": ")
                            .orElse("")
                    : StandardInput.readAll().replaceFirst("\r?\n$", "");
            JsonNode response = cluster.call(ApiRequest.change("PUT", path(name), Map.of("value", value)));
            output.printMessage(response, name + " is saved");
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb secret delete}. */
    @Command(name = "delete", description = "Delete a secret.")
    static final class Delete extends ChangeCommand {
        @Parameters(paramLabel = "SECRET", description = "The name of the secret.")
        private String name = "";

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        ApiRequest request() {
            return ApiRequest.change("DELETE", path(name), null);
        }

        @Override
        void confirm(Output output) {
            confirmation.require(output, "This permanently deletes the secret " + name + ".");
        }

        @Override
        String successMessage(JsonNode result) {
            return name + " is deleted";
        }
    }
}
