package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A client for one database that uses SQL on the leader and the API on a follower. Not thread-safe. */
final class DatabaseClient implements AutoCloseable {
    private final TestNode leader;
    private final String name;
    private final Connection connection;
    private final BackupClient backups;

    DatabaseClient(TestCluster cluster, TestDatabase database) throws SQLException {
        leader = cluster.leader();
        name = database.name();
        connection = leader.connect(name);
        backups = new BackupClient(cluster.follower().adminPort());
    }

    String name() {
        return name;
    }

    BackupClient backups() {
        return backups;
    }

    void execute(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    List<String> column(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return Engines.column(statement, sql);
        }
    }

    /** Returns the sequence number of the last commit, once the follower has applied it. */
    String awaitSeq() throws Exception {
        String seq = column("SELECT @@shareddb_seq").get(0);
        ApiClient.Response read = backups.api().query("{'sql':'SELECT 1','consistency':'strong'}");
        assertThat(read.status()).as(read.text()).isEqualTo(200);
        return seq;
    }

    /** Sends a {@code GET} that sees all commits so far, and returns the response, which must be successful. */
    ApiClient.Response get(String path) throws Exception {
        awaitSeq();
        ApiClient.Response response = backups.api().get(path);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response;
    }

    JsonNode rows(String table, String query) throws Exception {
        return get("/v1/databases/" + name + "/tables/" + table + "/rows?" + query)
                .json();
    }

    ApiClient.Response undo(String seq, boolean dryRun) throws Exception {
        return backups.api().send("POST", "/v1/transactions/" + seq + "/undo?dryRun=" + dryRun, "{}");
    }

    /** Undoes the last commit, which must succeed. */
    void undoLast() throws Exception {
        // An entry of the audit log, for example for SET GLOBAL, may follow this database's last transaction.
        String seq = get("/v1/transactions?limit=1&text=" + name)
                .json()
                .at("/items/0/seq")
                .asText();
        ApiClient.Response response = undo(seq, false);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
    }

    /** Creates and verifies a backup. */
    JsonNode backUp() throws Exception {
        return backups.run("/v1/backups", "{'verify':true}");
    }

    void restore(JsonNode backup) throws Exception {
        backups.run(BackupClient.path(backup) + "/restore", "{'only':['" + name + "']}");
    }

    JsonNode upload(byte[] file) throws Exception {
        return backups.awaitSuccess(
                backups.post("/v1/backups/upload?database=" + name, "application/octet-stream", file));
    }

    /** Executes {@code script} with the {@code mariadb} program. */
    void load(byte[] script, String charset) throws Exception {
        runProgram(script, "mariadb", "--default-character-set=" + charset);
    }

    /** Returns the schema and rows as {@code mariadb-dump} writes them, with one character per byte. */
    String dump() throws Exception {
        return runProgram(
                new byte[0],
                "mariadb-dump",
                "--default-character-set=binary",
                "--skip-comments",
                "--skip-lock-tables",
                "--hex-blob",
                "--routines",
                "--events",
                "--order-by-primary",
                "--skip-extended-insert");
    }

    private String runProgram(byte[] input, String program, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                program,
                "--no-defaults",
                "--host=" + leader.host(),
                "--port=" + leader.clientPort(),
                "--user=root",
                "--password=" + TestCluster.DEFAULT_PASSWORD,
                "--skip-ssl"));
        command.addAll(List.of(options));
        command.add(name);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            try (var script = process.getOutputStream()) {
                script.write(input);
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
