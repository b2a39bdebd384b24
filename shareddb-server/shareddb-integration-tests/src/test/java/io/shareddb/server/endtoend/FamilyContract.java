package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for connection limits and engine processes, which each engine family must follow. */
public abstract class FamilyContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int LIMIT = 20;
    private static final int LOG_LIMIT_BYTES = 8 << 20;

    protected final TestCluster cluster;
    private final Queue<AutoCloseable> connections = new ConcurrentLinkedQueue<>();
    private final TestNode node;

    protected FamilyContract(TestCluster cluster) {
        this.cluster = cluster;
        this.node = cluster.leader();
    }

    /** Takes a login as far as possible without a proof of the password, and returns the rest. A refusal throws. */
    protected abstract Executable startLogin(TestNode target, String password) throws Exception;

    /** Keeps a connection open until the test ends. */
    protected final <T extends AutoCloseable> T closeLater(T connection) {
        connections.add(connection);
        return connection;
    }

    @AfterEach
    void releaseTheClientPort() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        changeSettings(
                "{\"MAX_CONNECTIONS\": null, \"MAX_CONNECTIONS_PER_ADDRESS\": null, \"MAX_UNAUTHENTICATED\": null}");
    }

    @ParameterizedTest
    @EnumSource(names = {"MAX_CONNECTIONS", "MAX_CONNECTIONS_PER_ADDRESS"})
    void concurrentLoginsStayWithinTheLimit(Setting limit) throws Exception {
        List<Callable<Boolean>> logins = new ArrayList<>();
        for (int i = 0; i < LIMIT + 3; i++) {
            Executable rest = startLogin(node, cluster.password());
            logins.add(() -> succeeds(rest));
        }
        lower(limit);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            assertThat(threads.invokeAll(logins))
                    .extracting(Future::get)
                    .filteredOn(admitted -> admitted)
                    .hasSizeBetween(1, LIMIT);
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MAX_CONNECTIONS", "MAX_CONNECTIONS_PER_ADDRESS", "MAX_UNAUTHENTICATED"})
    void fullClientPortDoesNotLockTheApiOut(Setting limit) throws Exception {
        lower(limit);
        int silentPerRound = limit == Setting.MAX_UNAUTHENTICATED ? LIMIT : 0;
        int admitted = 0;
        do {
            assertThat(admitted++).as("admitted clients").isLessThanOrEqualTo(LIMIT);
            for (int i = 0; i < silentPerRound; i++) {
                closeLater(new Socket(node.host(), node.clientPort()));
            }
        } while (succeeds(() -> startLogin(node, cluster.password()).execute()));
        assertApiWorks(node, limit.name());
    }

    /** Uses the API of {@code target} with a password and with a new token, which is named {@code tokenName}. */
    protected final void assertApiWorks(TestNode target, String tokenName) throws Exception {
        ApiClient account = new ApiClient(target.adminPort(), ApiClient.basic(cluster.user(), cluster.password()));
        String login = "{'user': '" + cluster.user() + "', 'password': '" + cluster.password() + "'}";
        assertSucceeded(account.send("POST", "/v1/login", login));
        ApiClient.Response token =
                account.send("POST", "/v1/tokens", "{'name': '" + tokenName + "', 'scope': 'admin'}");
        assertSucceeded(token);
        ApiClient bearer = new ApiClient(
                target.adminPort(), "Bearer " + token.json().path("token").asText());
        assertSucceeded(bearer.get("/v1/sessions"));
        assertSucceeded(
                account.send("DELETE", "/v1/tokens/" + token.json().path("id").asText(), ""));
    }

    @Test
    void parallelGuessesOnBothPortsShareOneSchedule() throws Exception {
        ApiClient api = new ApiClient(node.adminPort(), ApiClient.basic(cluster.user(), "wrong"));
        List<Callable<Boolean>> guesses = new ArrayList<>();
        guesses.add(() -> api.get("/v1/cluster").status() != 401);
        for (int i = 0; i < 3; i++) {
            Executable rest = startLogin(node, "wrong");
            guesses.add(() -> succeeds(rest));
        }
        Executable correct = startLogin(node, cluster.password());
        long startNanos = System.nanoTime();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            assertThat(threads.invokeAll(guesses)).extracting(Future::get).containsOnly(false);
        } finally {
            threads.shutdownNow();
        }

        assertThat(succeeds(correct)).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .as("100 + 200 + 400 + 800 ms")
                .isGreaterThan(Duration.ofMillis(1490));
    }

    @Test
    void dataDirectoryIsPrivate() throws IOException {
        assertThat(Files.getPosixFilePermissions(node.directory()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void logIsRotatedWhileTheEngineRuns() throws IOException {
        long pid = node.enginePid();
        Path log = Layout.of(node).engineLog();
        Files.writeString(log, "filler\n".repeat(LOG_LIMIT_BYTES / 6), StandardOpenOption.APPEND);

        Poll.until("the log is rotated", TIMEOUT, () -> Files.size(log) < LOG_LIMIT_BYTES);
        assertThat(Path.of(log + ".1")).hasSize(LOG_LIMIT_BYTES);
        assertThat(node.enginePid()).isEqualTo(pid);
    }

    @Test
    void engineInheritsNoSettingOfTheOperator() throws IOException {
        assertThat(variableNames(node.operatorPid())).contains(Setting.DB_INIT_PASS.name());
        assertThat(variableNames(node.enginePid()))
                .contains("PATH")
                .noneMatch(name -> Setting.ofVariable(name).isPresent());
    }

    private static List<String> variableNames(long pid) throws IOException {
        String environment = Files.readString(Path.of("/proc/" + pid + "/environ"), StandardCharsets.ISO_8859_1);
        return Stream.of(environment.split("\0", -1))
                .map(variable -> variable.split("=", 2)[0])
                .toList();
    }

    private static boolean succeeds(Executable login) {
        return catchThrowable(login::execute) == null;
    }

    private void lower(Setting limit) throws IOException {
        changeSettings("{\"" + limit + "\": " + LIMIT + "}");
    }

    private void changeSettings(String json) throws IOException {
        HttpResponse<String> response = node.send("PATCH", "/v1/settings", json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static void assertSucceeded(ApiClient.Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
    }
}
