package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.audit.AuditChain;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb audit}. */
final class AuditCommands {
    private static final List<Column> COLUMNS = List.of(
            Column.of("NUMBER", "/number"),
            Column.of("AT", "/at").formattedWith(ValueFormats::time),
            Column.of("USER", "/user"),
            Column.of("ADDRESS", "/address"),
            Column.of("ACTION", "/action"),
            Column.of("RESULT", "/result"),
            Column.of("REASON", "/reason"),
            Column.of("REQUEST", "/request"));

    private AuditCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "audit", "List, export and verify the audit log.", new Listing(), new Export(), new Verify());
    }

    private static Reader openExport(ManagementClient cluster) throws InterruptedException, IOException {
        return new InputStreamReader(
                cluster.stream(ApiRequest.get("/v1/audit/export").accepting("text/plain")), StandardCharsets.UTF_8);
    }

    /** {@code shareddb audit list}. */
    @Command(name = "list", description = "List the entries of the audit log, newest first.")
    static final class Listing extends ApiCommand {
        @Option(
                names = "--limit",
                paramLabel = "ENTRIES",
                defaultValue = "200",
                showDefaultValue = Visibility.ALWAYS,
                description = "The maximum number of entries.")
        private int limit;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get("/v1/audit").withParameter("limit", limit));
            output.printList(response, response.path("items"), COLUMNS);
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb audit export}. */
    @Command(name = "export", description = "Print the whole audit log, so that you can store it elsewhere.")
    static final class Export extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            try (BufferedReader lines = new BufferedReader(openExport(cluster))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    output.terminal().print(line);
                }
            }
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb audit verify}. */
    @Command(
            name = "verify",
            description = {
                "Verify that no entry of the audit log was removed or altered.",
                "To detect entries that are missing at the end, compare the last hash with a hash that"
                        + " you saved earlier. The exit code is 9 if the verification fails."
            })
    static final class Verify extends ApiCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description = "A file from 'shareddb audit export', which is verified without a cluster. Default: the"
                        + " cluster's audit log.")
        private @Nullable Path file;

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            AuditChain.Result result;
            try (Reader log = file == null ? openExport(cluster) : Files.newBufferedReader(file)) {
                result = AuditChain.verify(log); // Verify locally, so that the result does not depend on the node.
            }
            String summary = result.entries() + " entries are intact. The hash of the last entry is " + result.hash();
            output.printMessage(
                    ManagementClient.JSON.valueToTree(result),
                    result.problem() == null ? summary : summary + System.lineSeparator() + result.problem());
            return result.problem() == null ? ExitCodes.OK : ExitCodes.CHECK_FAILED;
        }
    }
}
