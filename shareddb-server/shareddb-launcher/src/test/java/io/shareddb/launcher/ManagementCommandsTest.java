package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.shareddb.launcher.CommandLineTest.Outcome;
import io.shareddb.launcher.client.StubApiServer;
import io.shareddb.launcher.terminal.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManagementCommandsTest {
    private static final String CLUSTER_JSON = """
            {"name": "shop", "epoch": "7", "leader": "node1",
             "health": {"level": "warn", "sentence": "1 of 2 nodes healthy", "advice": "Look."},
             "nodes": [
              {"id": "node1", "role": "leader", "state": "LEADING", "votes": true, "clientAddress": "127.0.0.1:3307", \
            "lagSeconds": 0, "reason": "",
               "disk": {"dataBytes": 50, "logBytes": 40, "historyBytes": 3, "backupBytes": 20, "otherBytes": 1, \
            "usedBytes": 114, "freeBytes": 500, "totalBytes": 900}},
              {"id": "node2", "role": "none", "state": "STARTING", "votes": null, "reason": "waits for its engine"}]}
            """;

    private StubApiServer api;

    ManagementCommandsTest() throws IOException {
        api = new StubApiServer();
    }

    @BeforeEach
    void stubClusterResponse() {
        api.on("GET /v1/cluster", 200, CLUSTER_JSON);
    }

    @AfterEach
    void close() {
        api.close();
    }

    private Outcome run(String... arguments) {
        List<String> allArguments = new ArrayList<>(List.of(arguments));
        allArguments.addAll(List.of("--url", api.url()));
        return CommandLineTest.run(allArguments.toArray(String[]::new));
    }

    @Test
    void statusShowsClusterHealthAndWhyANodeIsNotServing() {
        Outcome status = run("status");

        assertThat(status.exitCode()).isZero();
        assertThat(status.out())
                .contains("shop: 1 of 2 nodes healthy", "Leader: node1, epoch 7. Look.", "node2: waits for its engine");
    }

    @Test
    void statusOfLeaderlessClusterExitsAsUnreachable() throws IOException {
        try (StubApiServer leaderless =
                new StubApiServer().on("GET /v1/cluster", 200, "{\"leader\": null, \"nodes\": []}")) {
            assertThat(CommandLineTest.run("status", "--url", leaderless.url(), "-o", "json")
                            .exitCode())
                    .isEqualTo(ExitCodes.UNREACHABLE);
        }
    }

    @ParameterizedTest
    @CsvSource({"400,7", "401,8", "403,8", "404,7", "409,7", "500,1", "503,6"})
    void httpStatusMapsToExitCode(int status, int exitCode) {
        api.on("POST /v1/nodes/node2/drain", status, "{\"title\": \"No\", \"detail\": \"because\"}");

        Outcome outcome = run("node", "drain", "node2");

        assertThat(outcome.exitCode()).isEqualTo(exitCode);
        assertThat(outcome.err()).contains("No: because");
    }

    @Test
    void nodeDiskShowsEachPartAndLeavesUnknownSizesEmpty() {
        assertThat(run("node", "disk", "-o", "csv").out())
                .contains("node1,50,40,3,20,1,114,500,900,\n", "node2,,,,,,,,,\n");
    }

    @Test
    void dryRunChangesNothingAndPrintsFailedChecks() {
        api.on(
                "DELETE /v1/nodes/node2?dryRun=true",
                200,
                "{\"allowed\": false, \"checks\": [{\"level\": \"error\", \"text\": \"node1 is down\"}]}");

        Outcome outcome = run("node", "remove", "node2", "--dry-run");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(outcome.out()).contains("not possible", "error: node1 is down");
        assertThat(api.requestLines()).containsExactly("DELETE /v1/nodes/node2?dryRun=true");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node remove node2",
                "node reseed node2",
                "secret delete x",
                "backup delete x",
                "branch delete x",
                "cluster check --repair",
                "cluster check --source node2"
            })
    void destructiveCommandRequiresConfirmation(String command) {
        Outcome outcome = run(command.split(" "));

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("Add --yes");
        assertThat(api.recordedRequests()).isEmpty();
    }

    @Test
    void waitReturnsWhenTheOperationCompletes() {
        String running = "{\"id\": \"op-1\", \"title\": \"Reseed node2\", \"state\": \"running\", \"phase\":"
                + " \"copying\", \"percent\": 10}";
        api.on("POST /v1/nodes/node2/reseed", 202, "{\"operation\": " + running + "}")
                .on("GET /v1/operations/op-1", 200, running)
                .on("GET /v1/operations/op-1", 200, "{\"id\": \"op-1\", \"state\": \"done\"}");

        Outcome outcome = run("node", "reseed", "node2", "--yes", "--wait");

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains("node2 is reseeded");
        assertThat(outcome.err()).contains("10% copying");
    }

    @Test
    void safeToStopWaitsForTheVerdict() {
        String path = "GET /v1/nodes/node2/safe-to-stop";
        api.on(path, 503, "{}")
                .on(path, 200, "{\"safe\": false, \"reason\": \"node1 is unreachable\"}")
                .on(path, 200, "{\"safe\": true}");

        Outcome outcome = run("node", "safe-to-stop", "node2");

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains("node2 can stop now");
        assertThat(outcome.err()).contains("node1 is unreachable");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void safeToStopFailsWithTheObstacle(boolean permanent) {
        api.on("GET /v1/nodes/node2/safe-to-stop", 200, "{\"permanent\": " + permanent + ", \"reason\": \"why\"}");

        Outcome outcome = run("node", "safe-to-stop", "node2", "--timeout", "0");

        assertThat(outcome.exitCode()).isEqualTo(permanent ? ExitCodes.REFUSED : ExitCodes.NOT_READY);
        assertThat(outcome.err()).contains("why");
    }

    @Test
    void failedOperationPrintsTheReason() {
        api.on(
                        "POST /v1/cluster/switchover",
                        202,
                        "{\"operation\": {\"id\": \"op-1\", \"title\": \"Switch over\", \"state\": \"running\"}}")
                .on(
                        "GET /v1/operations/op-1",
                        200,
                        "{\"state\": \"failed\", \"title\": \"Switch over\", \"problem\": {\"status\": 409,"
                                + " \"detail\": \"node2 is drained\"}}");

        Outcome outcome = run("cluster", "switchover", "node2");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(outcome.err()).contains("Switch over failed: node2 is drained");
    }

    @Test
    void queryPrintsExactValuesInEachFormat() {
        api.on("POST /v1/query", 200, """
                {"columns":[{"name":"id","format":"integer"},{"name":"price","format":"decimal"},\
                {"name":"pic","format":"binary"}]}
                ["18446744073709551615","1.10","AQ8="]
                [2,null,null]
                {"truncated":false,"millis":1.2,"node":"node2","seq":"77"}
                """);

        assertThat(run("query", "SELECT :a", "-p", "a=b=c").out())
                .isEqualTo("id\tprice\tpic\n18446744073709551615\t1.10\t0x010F\n2\tNULL\tNULL\n");
        assertThat(run("query", "SELECT 1", "-o", "csv").out())
                .isEqualTo("id,price,pic\n18446744073709551615,1.10,0x010F\n2,,\n");
        assertThat(run("query", "SELECT 1", "-o", "json").out())
                .contains(",\"rows\":[", "[2,null,null]", "\"seq\":\"77\"}");
        assertThat(api.recordedRequests().get(0).body()).contains("\"parameters\":{\"a\":\"b=c\"}", "\"write\":false");
    }

    @Test
    void truncatedResultIsAnError() {
        api.on("POST /v1/query", 200, "{\"columns\":[{\"name\":\"a\",\"format\":\"integer\"}]}\n[1]\n");

        Outcome outcome = run("query", "SELECT 1");

        assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.err()).contains("the result is incomplete");
    }

    /** The web UI displays these commands; see {@code endpoints.js}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "status --history 1h",
                "node show node1",
                "node add 10.0.0.4",
                "node remove node1",
                "node remove node1 --dry-run",
                "cluster switchover node2",
                "cluster switchover node2 --dry-run",
                "cluster restart --pending --force",
                "node drain node1",
                "node resume node1",
                "node reseed node1 --wait",
                "event list",
                "operation show op-1",
                "transaction list --since 1h --table a.b",
                "transaction show 7",
                "transaction undo 7 --on-conflict keep",
                "cluster restore --at 7 --table a --wait",
                "operation cancel op-1",
                "query SHOW_DATABASES",
                "query --write DELETE -p id=1 -p k=x=y",
                "query --database shop --consistency strong --write -p a=1 SELECT",
                "query --_a_comment",
                "session list",
                "session kill 7",
                "session kill 7 --query",
                "statement list --since 1h",
                "statement list --slow --since 1h",
                "statement list --sort count --account a --database d --search t --min-count 2 --internal --limit 9",
                "audit list",
                "audit list --limit 50 --search root --before 7",
                "audit verify",
                "setting list",
                "setting set a=1 b=2",
                "setting reset a",
                "setting access",
                "setting check-address 10.0.0.1",
                "secret list",
                "secret get A",
                "secret set A",
                "secret set A --if-absent",
                "secret delete A",
                "token list",
                "token create --name ci --scope read --days 90",
                "token revoke t-1"
            })
    void commandsShownInTheWebUiAreValid(String command) {
        assertThatCode(() -> Main.commandLine().parseArgs(command.split(" "))).doesNotThrowAnyException();
    }

    @Test
    void changeOfASettingNamesTheNodesThatItDidNotReach() {
        api.on("PATCH /v1/settings", 200, "{\"changed\": {}, \"missing\": [\"node3\"]}");

        assertThat(run("setting", "reset", "LOG_LEVEL").out()).contains("LOG_LEVEL is reset, but not yet on node3");
    }

    @Test
    void completionScriptCoversCommandsAndOptions() {
        assertThat(CommandLineTest.run("completion").out())
                .contains("complete -F", "switchover", "support-bundle", "--dry-run");
    }

    @Test
    void backupListShowsTheLastSuccessAndTheReasonOfTheLastFailure() {
        api.on("GET /v1/backups", 200, """
                {"items": [], "status": {"failing": true,
                 "lastSuccess": {"at": "2026-12-01T03:00:00Z", "name": "scheduled", "node": "node1"},
                 "lastFailure": {"at": "2026-12-02T03:00:00Z", "name": "scheduled", "node": "node2", \
                "step": "upload", "reason": "the bucket is full"}}}
                """);

        assertThat(run("backup", "list").out())
                .containsPattern("Last successful backup: .*, scheduled on node1")
                .containsPattern("Last failed backup upload: .*, scheduled on node2: the bucket is full");
    }

    @Test
    void restoreDistinguishesItsTargetFromItsOwnTransaction() {
        api.on("POST /v1/restore", 200, "{\"seq\": \"22\", \"undoSeq\": \"21\", \"tables\": [{}]}");

        assertThat(run("cluster", "restore", "--at", "18", "--table", "shop", "--yes")
                        .out())
                .contains(
                        "its state after transaction 18",
                        "committed as transaction 22",
                        "shareddb cluster restore --at 21 --table shop");
    }

    @Test
    void nameOfABackupWinsOverATime() {
        String path = "/v1/backups/2026-12-01T10%3A00Z";
        String[] restore = {"cluster", "restore", "--at", "2026-12-01T10:00Z", "--yes"};

        run(restore);
        assertThat(api.requestLines()).endsWith("POST /v1/restore");

        api.on("GET " + path, 200, "{}");
        run(restore);
        assertThat(api.requestLines()).endsWith("POST " + path + "/restore");
    }

    @Test
    void optionsAcceptOtherSpellings() {
        run("backup", "schedule", "--verify", "no");
        run("token", "create", "--name", "ci", "--scope", "READ");
        run("branch", "create", "--for", "1h30m");

        assertThat(api.recordedRequests())
                .extracting(StubApiServer.RecordedRequest::body)
                .satisfiesExactly(
                        body -> assertThat(body).contains("\"verify\":false"),
                        body -> assertThat(body).contains("\"scope\":\"read\""),
                        body -> assertThat(body).contains("\"seconds\":5400"));
    }

    @Test
    void backupShowsItsSettingsAndNamesTheWithheldOnes() {
        api.on("GET /v1/backups/b", 200, """
                {"id": "b", "file": "b.sql", "configuration": {"node": {"BACKUP_AT": "03:00"},
                 "engine": {"work_mem": "8MB"}, "replicated": {"time_zone": "+02:00"}, "withheld": ["app.key"]}}""");

        assertThat(run("backup", "show", "b").out().replaceAll(" +", " "))
                .contains("BACKUP_AT 03:00 node", "work_mem 8MB engine", "time_zone +02:00", "app.key (withheld)");
    }

    @Test
    void damagedDownloadDoesNotReplaceAnExistingFile(@TempDir Path directory) throws IOException {
        Path existing = Files.writeString(directory.resolve("b.sql"), "an intact copy");
        api.on("GET /v1/backups/b", 200, "{\"file\": \"b.sql\", \"bytes\": 4, \"sha256\": \"00\"}")
                .on("GET /v1/backups/b/file", 200, "rows");

        Outcome outcome = run("backup", "download", "b", "--to", directory.toString());

        assertThat(outcome.err()).contains("does not match the backup's checksum");
        assertThat(existing).hasContent("an intact copy");
        assertThat(directory.resolve("b.sql.part")).doesNotExist();
    }

    @Test
    void uploadRefusesAnInputOfUnknownSize() {
        Outcome outcome = run("backup", "upload", "/dev/null");

        assertThat(outcome.err()).contains("/dev/null (expected: a file, not a pipe or a directory)");
        assertThat(api.requestLines()).isEmpty();
    }
}
