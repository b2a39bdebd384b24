package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.UnreachableException;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.Terminal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code shareddb cluster promote}. It outlasts the restart of the node that it calls. */
@Command(
        name = "promote",
        description = {
            "Turn the replicas into the cluster after the loss of all voters.",
            "Run the command on a replica's machine. It waits for a leader, and reports the last commit that"
                    + " was kept. See docs/how-to/second-region.md."
        })
final class PromoteCommand extends ApiCommand {
    private static final String PATH = "/v1/cluster/promotion";
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 250;

    @Option(names = "--force", description = "Leave out unavailable replicas, and nodes whose state is unknown.")
    private boolean force;

    @Option(names = "--ignore-archive", description = "Give up any newer commits that BACKUP_TARGET has.")
    private boolean ignoreArchive;

    @Option(names = "--dry-run", description = "Show the effect and any obstacles, but change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        ApiRequest request = ApiRequest.change("POST", PATH, null)
                .withParameter("force", force)
                .withParameter("ignoreArchive", ignoreArchive);
        if (dryRun || !yes) {
            JsonNode preview = cluster.call(request.withParameter("dryRun", true));
            if (dryRun || !preview.path("allowed").asBoolean()) {
                return ChangeCommand.printDryRun(preview, output);
            }
            ChangeCommand.askToConfirm(describe(preview), output.terminal());
        }
        String former = cluster.call(ApiRequest.get("/v1/cluster")).path("id").asText();
        JsonNode checks = cluster.call(request);
        if (yes) {
            output.terminal().printToStderr(describe(checks));
        }
        String leader = awaitLeader(former, cluster, output.terminal());
        JsonNode promotion = cluster.call(ApiRequest.get(PATH));
        String seq = promotion.hasNonNull("lastSeq")
                ? "transaction " + promotion.path("lastSeq").asText() + ", "
                : "";
        output.printMessage(
                promotion,
                leader + " is the leader. The last commit that was kept is " + seq + "from "
                        + promotion.path("lastCommitAt").asText() + ".");
        return ExitCodes.OK;
    }

    private static String describe(JsonNode preview) {
        return String.join(System.lineSeparator(), preview.findValuesAsText("text"));
    }

    /** Returns the name of the new cluster's leader. An elected node may need any time to apply its backlog. */
    private static String awaitLeader(String former, ManagementClient cluster, Terminal terminal)
            throws InterruptedException {
        terminal.printToStderr("Waiting for the replicas to restart, to elect a leader, and to apply their logs.");
        String shown = "";
        long sinceNanos = System.nanoTime();
        while (System.nanoTime() - sinceNanos < ELECTION_TIMEOUT.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            JsonNode status;
            try {
                status = cluster.call(ApiRequest.get("/v1/cluster"));
            } catch (UnreachableException | ApiException restarting) {
                continue;
            }
            if (!status.hasNonNull("leader")) {
                continue;
            }
            if (status.path("id").asText().equals(former)) {
                break; // The former voters have returned.
            }
            sinceNanos = System.nanoTime();
            for (JsonNode node : status.path("nodes")) {
                if (node.path("id").equals(status.path("leader"))) {
                    String reason = node.path("reason").asText();
                    if (node.path("state").asText().equals("LEADING")) {
                        return node.path("id").asText();
                    } else if (!reason.isEmpty() && !reason.equals(shown)) {
                        terminal.printToStderr(node.path("id").asText() + ": " + reason);
                        shown = reason;
                    }
                }
            }
        }
        throw new CommandException(
                ExitCodes.FAILED,
                "the replicas have not elected a leader, and the outcome of the promotion is unknown. Check"
                        + " 'shareddb status' and the log on each replica.");
    }
}
