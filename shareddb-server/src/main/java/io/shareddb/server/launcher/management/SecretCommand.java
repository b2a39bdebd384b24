package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb secret}. */
@Command(
        name = "secret",
        description = "Shows which secrets the cluster keeps for applications.",
        subcommands = {
            SecretCommand.Listing.class,
            SecretCommand.Get.class,
            SecretCommand.Set.class,
            SecretCommand.Delete.class
        })
final class SecretCommand extends ClusterCommand {
    private static final List<Column> COLUMNS = List.of(
            Column.of("SECRET", "/name"),
            Column.of("VERSION", "/version"),
            Column.of("CHANGED", "/changedAt").as(Figures::time),
            Column.of("BY", "/changedBy"),
            Column.of("READ", "/readAt").as(Figures::time),
            Column.of("BY", "/readBy"));

    private static String path(String name) {
        return "/v1/secrets/" + ApiRequest.encode(name);
    }

    private static int show(ManagementClient cluster, Output output) throws InterruptedException {
        JsonNode answer = cluster.call(ApiRequest.get("/v1/secrets"));
        output.list(answer, answer.path("items"), COLUMNS);
        return ExitCodes.OK;
    }

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        return show(cluster, output);
    }

    /** {@code shareddb secret list}. */
    @Command(name = "list", description = "Shows them, without their values.")
    static final class Listing extends ClusterCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            return show(cluster, output);
        }
    }

    /** {@code shareddb secret get}. */
    @Command(name = "get", description = "Prints the value of a secret.")
    static final class Get extends ClusterCommand {
        @Parameters(paramLabel = "SECRET", description = "Its name.")
        private String name = "";

        @Option(
                names = "--from",
                paramLabel = "VERSION",
                description = "An earlier version of it. Default: the newest.")
        private @Nullable Integer version;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode answer = cluster.call(ApiRequest.get(path(name)).with("version", version));
            output.answer(answer, answer.path("value").asText());
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb secret set}. */
    @Command(
            name = "set",
            description = {
                "Keeps a value, which is read from standard input or asked for at the terminal: shareddb secret set NAME < FILE.",
                "One end of line at its end does not count."
            })
    static final class Set extends ClusterCommand {
        @Parameters(paramLabel = "SECRET", description = "Its name.")
        private String name = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            String value = output.terminal().typed()
                    ? output.terminal().password("Value of " + name + ": ").orElse("")
                    : StandardInput.text().replaceFirst("\r?\n$", "");
            JsonNode answer = cluster.call(ApiRequest.change("PUT", path(name), Map.of("value", value)));
            output.answer(answer, name + " is kept");
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb secret delete}. */
    @Command(name = "delete", description = "Forgets a secret.")
    static final class Delete extends ChangeCommand {
        @Parameters(paramLabel = "SECRET", description = "Its name.")
        private String name = "";

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        ApiRequest request() {
            return ApiRequest.change("DELETE", path(name), null);
        }

        @Override
        void confirm(Output output) {
            confirmation.ask(output, "This deletes the secret " + name + " for good.");
        }

        @Override
        String sentence(JsonNode result) {
            return name + " is deleted";
        }
    }
}
