package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb token}. */
@Command(
        name = "token",
        description = "Shows the API tokens: logins for programs.",
        subcommands = {TokenCommand.Listing.class, TokenCommand.Create.class, TokenCommand.Revoke.class})
final class TokenCommand extends ClusterCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("NAME", "/name"),
            Column.of("SCOPE", "/scope"),
            Column.of("CREATED BY", "/createdBy"),
            Column.of("CREATED", "/createdAt").as(Figures::time),
            Column.of("EXPIRES", "/expiresAt").as(Figures::time),
            Column.of("USED", "/usedAt").as(Figures::time));

    private static int show(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode answer = cluster.call(ApiRequest.get("/v1/tokens"));
        output.list(answer, answer.path("items"), COLUMNS);
        return ExitCodes.OK;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        return show(cluster, output);
    }

    /** {@code shareddb token list}. */
    @Command(name = "list", description = "Shows them, without what they consist of.")
    static final class Listing extends ClusterCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            return show(cluster, output);
        }
    }

    /** {@code shareddb token create}. */
    @Command(name = "create", description = "Makes a token and prints it. It is never shown again.")
    static final class Create extends ClusterCommand {
        /** What a token may do. */
        enum Scope {
            secrets,
            read,
            write,
            operate,
            admin
        }

        @Option(names = "--name", required = true, paramLabel = "NAME", description = "What it is for.")
        private String name = "";

        @Option(
                names = "--scope",
                paramLabel = "SCOPE",
                defaultValue = "read",
                showDefaultValue = Visibility.ALWAYS,
                description = "One of: ${COMPLETION-CANDIDATES}.")
        private Scope scope = Scope.read;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                description = "How long it counts. Default: until it is revoked.")
        private @Nullable Integer days;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            Map<String, Object> body = new HashMap<>();
            body.put("name", name);
            body.put("scope", scope.name().toLowerCase(Locale.ROOT));
            body.put("days", days);
            JsonNode answer = cluster.call(ApiRequest.change("POST", "/v1/tokens", body));
            output.answer(answer, answer.path("token").asText());
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb token revoke}. */
    @Command(name = "revoke", description = "Makes a token worthless within five seconds.")
    static final class Revoke extends ChangeCommand {
        @Parameters(paramLabel = "ID", description = "As shareddb token shows it.")
        private String id = "";

        @Override
        ApiRequest request() {
            return ApiRequest.change("DELETE", "/v1/tokens/" + ApiRequest.encode(id), null);
        }

        @Override
        String sentence(JsonNode result) {
            return id + " is revoked";
        }
    }
}
