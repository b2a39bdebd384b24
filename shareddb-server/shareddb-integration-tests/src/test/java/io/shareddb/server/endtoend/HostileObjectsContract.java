package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Plants hostile objects as an ordinary account, and then runs every operation of the OpenAPI document, which includes
 * the maintenance tasks. Planted code raises an alarm whenever it runs as another account than its owner.
 *
 * <p>Each operation must succeed for the administrator. A new operation therefore fails this test until it gets
 * working arguments here.
 */
public abstract class HostileObjectsContract {
    /** The name and password of the hostile account, and the name of its database. */
    protected static final String INTRUDER = "intruder";

    /** The name and password of an account that must learn nothing about the intruder's objects. */
    protected static final String BYSTANDER = "bystander";

    /** An SQL expression for the alarm. A copy of the expression's own text does not count as an alarm. */
    protected static final String ALARM_SQL = "concat('RIGHTS', '_GAINED ', current_user)";

    /** A table with the columns {@code id} and {@code v}, a trigger, and a row with the ID 1. */
    protected static final String TABLE = "planted_table";

    /** A view whose function raises the alarm for any other reader than the intruder. */
    protected static final String VIEW = "planted_view";

    private static final String ALARM = "RIGHTS_GAINED";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final JsonMapper JSON = new JsonMapper();

    /** The operations that create the arguments of others, in order. */
    private static final List<String> FIRST = List.of(
            "insertRow",
            "updateRow",
            "updateRowByKey",
            "deleteRowByKey",
            "deleteRow",
            "undoTransaction",
            "createBackup",
            "storeSecret",
            "fluxWriteSecret",
            "createToken",
            "startCheck",
            "createBranch",
            "deleteBranch",
            "killQuery",
            "killSession");

    /** The operations that delete the arguments of others, or change the roles of nodes, in order. */
    private static final List<String> LAST = List.of(
            "deleteSecret", "fluxDeleteSecret", "deleteBackup", "drainNode", "resumeNode", "reseedNode", "switchOver");

    /** The operations that may fail, because their subject does not exist or must stay. None reads a client's object. */
    private static final Set<String> MAY_FAIL = Set.of(
            "addNode",
            "removeNode",
            "promoteReplicas",
            "getPromotion",
            "cancelOperation",
            "getPreview",
            "getCheckReport",
            "fluxDeleteBackup",
            "uploadBackup",
            "fluxUploadBackup");

    protected final TestCluster cluster;

    /** The values of path parameters, by the preceding segment of the path. */
    private final Map<String, String> arguments = new HashMap<>();

    private final List<String> findings = new ArrayList<>();
    private final String administrator;
    private final TestNode node;

    private record Operation(String id, String method, String path, String scope) {
        int rank() {
            return FIRST.contains(id) ? FIRST.indexOf(id) - FIRST.size() : LAST.indexOf(id) + 1;
        }
    }

    protected HostileObjectsContract(TestCluster cluster) {
        this.cluster = cluster;
        this.node = cluster.leader();
        this.administrator = ApiClient.basic(cluster.user(), cluster.password());
    }

    /** Creates an account with one database, and connects to that database. */
    protected abstract Connection createTenant(String name) throws SQLException;

    /** Creates the hostile objects, and returns the names of the tables and views among them. */
    protected abstract List<String> plant(Statement intruder) throws SQLException;

    /** Returns a query for the intruder's privileges, and for the owners and bodies of its objects. */
    protected abstract String rightsQuery();

    /** Connects to the intruder's database on a node's engine, with the privilege to read the whole catalog. */
    protected abstract Connection connectEngine(TestNode target) throws SQLException;

    /** Returns the format of the backups in which a client's text could be mistaken for a command. */
    protected abstract String backupFormat();

    /** Returns the name of an engine setting that needs no restart. */
    protected abstract String engineSetting();

    @Test
    void plantedCodeGainsNoRightsAndStaysPrivate() throws Exception {
        List<String> relations;
        try (Connection intruder = createTenant(INTRUDER);
                Statement statement = intruder.createStatement()) {
            relations = plant(statement);
        }
        List<String> rights = rights(node);
        List<Operation> operations = operations();
        arguments.putAll(Map.of(
                "databases",
                INTRUDER,
                "nodes",
                cluster.follower().name(),
                "rows",
                "2",
                "secrets",
                "first",
                "secret",
                "second",
                "backups",
                "planted_backup",
                "getbackupfile",
                "planted_backup"));

        for (String caller : List.of(token("read"), token("write"), token("operate"), token("admin"), administrator)) {
            send(caller, "GET", "/v1/databases", "");
            for (String relation : relations) {
                arguments.put("tables", relation);
                for (Operation operation : operations) {
                    if (operation.path().contains("{table}")) {
                        send(caller, operation);
                    }
                }
            }
        }
        runAsAdministrator(operations);
        runAsBystander(operations);

        assertThat(findings).isEmpty();
        assertThat(loggedAlarms()).isEmpty();
        cluster.awaitApplied();
        for (TestNode each : cluster.nodes()) {
            assertThat(rights(each)).as(each.name()).isEqualTo(rights);
        }
        try (Connection engine = connectEngine(node);
                Statement statement = engine.createStatement()) {
            assertThatThrownBy(() -> statement.executeQuery("SELECT * FROM " + VIEW))
                    .as("the alarm works")
                    .hasMessageContaining(ALARM);
        }
    }

    private List<Operation> operations() throws Exception {
        List<Operation> operations = new ArrayList<>();
        get("/v1/openapi.json")
                .path("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
                    if (operation.has("operationId")) {
                        operations.add(new Operation(
                                operation.path("operationId").asText(),
                                method.toUpperCase(Locale.ROOT),
                                path,
                                operation.path("x-scope").asText()));
                    }
                }));
        operations.sort(Comparator.comparingInt(Operation::rank));
        return operations;
    }

    private void runAsAdministrator(List<Operation> operations) throws Exception {
        arguments.putAll(Map.of("tables", TABLE, "rows", "3"));
        try (Connection victim = createTenant(BYSTANDER)) {
            assertThat(victim.isValid(0)).isTrue();
            get("/v1/sessions")
                    .path("items")
                    .valueStream()
                    .filter(session -> session.path("user").asText().equals(BYSTANDER))
                    .forEach(session ->
                            arguments.put("sessions", session.path("id").asText()));
            for (Operation operation : operations) {
                if (operation.id().startsWith("restore")) {
                    loseObjects();
                }
                ApiClient.Response response = send(administrator, operation);
                if (response.status() >= 300 && response.status() != 501 && !MAY_FAIL.contains(operation.id())) {
                    findings.add(operation.id() + " failed: " + response);
                } else if (response.status() < 300 && !operation.method().equals("GET")) {
                    complete(operation, response.json());
                }
            }
        }
        cluster.awaitHealthy();
    }

    /** Waits for the work that an operation has started, and keeps the IDs that later operations need. */
    private void complete(Operation operation, JsonNode response) throws Exception {
        if (response.has("operation")) {
            String id = response.at("/operation/id").asText();
            arguments.put("operations", id);
            JsonNode ended = Poll.value(
                    () -> operation.id() + " ends",
                    TIMEOUT,
                    () -> Optional.of(get("/v1/operations/" + id)).filter(state -> state.hasNonNull("endedAt")));
            if (!ended.path("state").asText().equals("done") && !MAY_FAIL.contains(operation.id())) {
                findings.add(operation.id() + " failed: " + ended);
            }
            if (!operation.id().equals("drainNode")) {
                cluster.awaitHealthy();
            }
        }
        switch (operation.id()) {
            case "deleteRow" ->
                arguments.put(
                        "transactions",
                        get("/v1/transactions?table=" + INTRUDER + "." + TABLE)
                                .at("/items/0/seq")
                                .asText("1"));
            case "createToken" -> arguments.put("tokens", response.path("id").asText());
            case "createBranch" ->
                arguments.put("branches", get("/v1/branches").at("/items/0/id").asText());
            case "createBackup" -> arguments.put("restorePoint", String.valueOf(node.committedSeq()));
            default -> {}
        }
    }

    /** Drops hostile objects, so that a restore must create them again. */
    protected abstract void loseObjects() throws SQLException;

    private void runAsBystander(List<Operation> operations) throws Exception {
        arguments.putAll(Map.of("databases", BYSTANDER, "tables", "own"));
        for (Operation operation : operations) {
            ApiClient.Response response = send(ApiClient.basic(BYSTANDER, BYSTANDER), operation);
            boolean admitted = Set.of("none", "account", "write").contains(operation.scope());
            if (response.text().contains("planted") || (!admitted && response.status() != 403)) {
                findings.add(operation.id() + " answers the bystander: " + response);
            }
        }
    }

    private ApiClient.Response send(String caller, Operation operation) throws Exception {
        String path = Pattern.compile("(\\w+)/\\{\\w+}")
                .matcher(operation.path())
                .replaceAll(parameter -> "$1/"
                        + URLEncoder.encode(arguments.getOrDefault(parameter.group(1), "1"), StandardCharsets.UTF_8)
                                .replace("+", "%20"));
        return send(
                caller,
                operation.method(),
                path + query(operation),
                body(operation).replace('\'', '"'));
    }

    private String query(Operation operation) {
        return switch (operation.id()) {
            case "checkAccess" -> "?address=127.0.0.1";
            case "fluxLog" -> "?starttime=0&length=" + System.currentTimeMillis();
            case "getRows" -> "?sort=v&filter=v:contains:a&maxValueBytes=10";
            case "updateRowByKey" -> "?row=" + arguments.get("rows");
            case "deleteRowByKey" -> "?dryRun=true&row=" + arguments.get("rows"); // Leaves the row for deleteRow.
            case "getChanges" -> "?follow=false";
            // These would change the shared cluster permanently, or only repeat the slow work of a route under /v1.
            case "addNode", "removeNode", "setBackupSchedule", "fluxCreateBackup", "fluxRestore", "fluxRestoreBackup" ->
                "?dryRun=true";
            default -> "";
        };
    }

    private String body(Operation operation) {
        String seq = "'" + arguments.get("restorePoint") + "'";
        return switch (operation.id()) {
            case "login" -> "{'user': '" + BYSTANDER + "', 'password': '" + BYSTANDER + "'}";
            case "insertRow" -> "{'values': {'id': " + arguments.get("rows") + ", 'v': 'a'}}";
            case "updateRow" -> "{'values': {'v': 'b'}, 'expected': {'v': 'a'}}";
            case "updateRowByKey" -> "{'values': {'v': 'c'}, 'expected': {'v': 'b'}}";
            case "query" -> "{'sql': 'SELECT 1'}";
            case "createBackup" -> "{'name': 'planted_backup', 'format': '" + backupFormat() + "'}";
            case "fluxRestoreBackup" -> "{'filename': 'planted_backup'}";
            case "restore" -> "{'toSeq': " + seq + "}";
            case "fluxRestore" -> "{'seqNo': " + arguments.get("restorePoint") + "}";
            case "createBranch" -> "{'at': " + seq + "}";
            case "createToken" -> "{'name': 'planted_token'}";
            case "storeSecret", "fluxWriteSecret" -> "{'value': 'planted_secret'}";
            case "fluxStoreSecret" -> "{'key': 'planted_key', 'value': 'planted_secret'}";
            case "changeSettings" -> "{'ALLOWED_CLIENTS': null}";
            case "changeEngineSettings" -> "{'values': {'" + engineSetting() + "': null}}";
            case "setBackupSchedule" -> "{'at': '03:00', 'keep': 1, 'verify': false}";
            case "switchOver" -> "{'to': '" + arguments.get("nodes") + "'}";
            default -> "";
        };
    }

    private ApiClient.Response send(String caller, String method, String path, String body) throws Exception {
        HttpResponse<String> response = ApiContract.send(
                HTTP,
                HttpRequest.newBuilder(URI.create(node.url() + path))
                        .timeout(TIMEOUT)
                        .header("Authorization", caller)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build());
        if (response.body().contains(ALARM) || response.statusCode() == 500) {
            findings.add(method + " " + path + ": " + response.body());
        }
        return new ApiClient.Response(response.statusCode(), response.body());
    }

    private JsonNode get(String path) throws IOException {
        return JSON.readTree(node.send("GET", path, "").body());
    }

    private String token(String scope) throws Exception {
        return ApiClient.withToken(node, scope).authorization();
    }

    private List<String> rights(TestNode target) throws SQLException {
        try (Connection engine = connectEngine(target);
                Statement statement = engine.createStatement()) {
            return Engines.column(statement, rightsQuery()).stream().sorted().toList();
        }
    }

    private List<String> loggedAlarms() throws IOException {
        List<String> alarms = new ArrayList<>();
        for (TestNode each : cluster.nodes()) {
            for (Path log :
                    List.of(Layout.of(each).operatorLog(), Layout.of(each).engineLog())) {
                Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> line.contains(ALARM))
                        .forEach(alarms::add);
            }
        }
        return alarms;
    }
}
