package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb token}. */
final class TokenCommands {
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("NAME", "/name"),
            Column.of("SCOPE", "/scope"),
            Column.of("CREATED BY", "/createdBy"),
            Column.of("CREATED", "/createdAt").formattedWith(ValueFormats::time),
            Column.of("EXPIRES", "/expiresAt").formattedWith(ValueFormats::time),
            Column.of("LAST USED", "/usedAt").formattedWith(ValueFormats::time));

    private TokenCommands() {}

    static CommandLine group() {
        return CommandGroup.of("token", "Create and revoke API tokens.", new Listing(), new Create(), new Revoke());
    }

    /** {@code shareddb token list}. */
    @Command(name = "list", description = "List the API tokens without their values.")
    static final class Listing extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get("/v1/tokens"));
            output.printList(response, response.path("items"), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb token create}. */
    @Command(
            name = "create",
            description = {
                "Create an API token and print it.",
                "Save the output, because the cluster cannot show the API token again."
            })
    static final class Create extends ApiCommand {
        /** The permissions of an API token. */
        enum Scope {
            secrets,
            read,
            write,
            operate,
            admin
        }

        @Option(
                names = "--name",
                required = true,
                paramLabel = "NAME",
                description = "A name that describes the purpose of the API token.")
        private String name = "";

        @Option(
                names = "--scope",
                paramLabel = "SCOPE",
                defaultValue = "read",
                showDefaultValue = Visibility.ALWAYS,
                description = "The permissions of the API token: ${COMPLETION-CANDIDATES}.")
        private Scope scope = Scope.read;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                description = "The number of days until the API token expires. Default: no expiry.")
        private @Nullable Integer days;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            Map<String, Object> body = new HashMap<>();
            body.put("name", name);
            body.put("scope", scope.name().toLowerCase(Locale.ROOT));
            body.put("days", days);
            JsonNode response = cluster.call(ApiRequest.change("POST", "/v1/tokens", body));
            output.printMessage(response, response.path("token").asText());
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb token revoke}. */
    @Command(name = "revoke", description = "Revoke an API token. All nodes reject it within five seconds.")
    static final class Revoke extends ChangeCommand {
        @Parameters(paramLabel = "ID", description = "The ID from 'shareddb token list'.")
        private String id = "";

        @Override
        ApiRequest request() {
            return ApiRequest.change("DELETE", "/v1/tokens/" + ApiRequest.encode(id), null);
        }

        @Override
        String successMessage(JsonNode result) {
            return id + " is revoked";
        }
    }
}
