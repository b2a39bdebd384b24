package io.shareddb.server.container;

import static io.shareddb.server.container.Family.MYSQL;
import static io.shareddb.server.container.Family.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.Capability;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.SQLException;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** Runs the image as {@code docs/how-to/docker.md} describes. Only names and host ports differ from the guide. */
@Tag(Tags.COMPAT)
@Tag(Tags.CONTAINER)
class ImageIT {
    private static final String PASSWORD = "yourpassword";
    private static final long MAX_IMAGE_BYTES = 300_000_000;

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final String prefix = "shareddb-it" + ProcessHandle.current().pid() + "-";
    private final int clientPort = FreePorts.allocate(6);
    private final int adminPort = clientPort + 3;

    @AfterEach
    void removeContainers() throws Exception {
        new Shell(Shell.REPOSITORY, Map.of("PREFIX", prefix)).run("""
                docker ps -aq -f name=$PREFIX | xargs -r docker rm -fv
                docker volume ls -q -f name=$PREFIX | xargs -r docker volume rm
                docker network ls -q -f name=$PREFIX | xargs -r docker network rm
                """);
    }

    @Test
    void imageIsSmallAndDescribesItsContents() throws Exception {
        InspectImageResponse image =
                docker.inspectImageCmd(Images.sharedDb(MYSQL)).exec();
        assertThat(image.getSize()).isLessThanOrEqualTo(MAX_IMAGE_BYTES);
        assertThat(image.getConfig().getUser()).isEqualTo("7071:7071");
        assertThat(image.getConfig().getLabels())
                .containsKeys("org.opencontainers.image.version", "org.opencontainers.image.revision");

        String inImage = "docker run --rm -w /opt/shareddb --entrypoint sh " + Images.sharedDb(MYSQL) + " -c ";
        String sbom = Shell.ROOT.run(inImage + "'cat sbom.cdx.json'");
        assertThat(sbom)
                .contains("CycloneDX", "pkg:maven/com.mysql/mysql-connector-j@", "pkg:deb/debian/mariadb-server-core@");
        JsonNode components = new ObjectMapper().readTree(sbom).get("components");
        String shipped = Shell.ROOT.run(inImage + "'sha256sum lib/* | cut -c 1-64'");
        assertThat(components.findValues("hashes"))
                .map(hashes -> hashes.at("/0/content").asText())
                .containsExactlyInAnyOrderElementsOf(shipped.lines().toList());
    }

    @Test
    void passwordAloneStartsANodeThatStopsWithExitCodeZero() throws Exception {
        String name = prefix + "single";
        Shell.ROOT.run(documentedCommand("docker run -p 3307:3307 -e DB_INIT_PASS=yourpassword shareddb")
                .replace("docker run", "docker run -d --name " + name));

        Poll.until(
                "the log says that the node is ready",
                Host.TIMEOUT,
                () -> Shell.ROOT.run("docker logs " + name).contains("is ready. Connect with: mysql -h"));
        MYSQL.execute(clientPort, PASSWORD, "CREATE DATABASE shop");
        assertThatThrownBy(() -> MYSQL.execute(clientPort, "wrong", "SELECT 1"))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(1045));
        awaitHealthy(name);
        assertThat(Shell.ROOT.run("docker exec " + name + " mariadb -u root -p" + PASSWORD + " -e 'SHOW DATABASES'"))
                .contains("shop");

        docker.stopContainerCmd(name).exec();
        assertThat(state(name).getExitCodeLong()).isZero();
        assertThat(Shell.ROOT.run("docker logs " + name)).doesNotContain(" ERROR ", "\tat ");
        assertThat(docker.containerDiffCmd(name).exec())
                .as("files written outside of the volume")
                .isNullOrEmpty();
    }

    @Test
    void hardenedContainerLoadsSqlFilesAndVerifiesABackup(@TempDir Path directory) throws Exception {
        Path init = Files.createDirectory(directory.resolve("init"));
        Files.writeString(init.resolve("1.sql"), "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7);");
        Path password = Files.writeString(directory.resolve("password"), PASSWORD + "\n");
        Path data = Files.createDirectory(directory.resolve("data"));
        Shell shell = new Shell(directory, Map.of());
        shell.run("chmod -R a+rX init password; chmod 777 data");
        // A test that runs as root can delete the files of a user that has no entry in /etc/passwd.
        String uid = shell.run("id -u");
        String user = uid.equals("0") ? "12345:12345" : uid;

        try (GenericContainer<?> node = new GenericContainer<>(Images.sharedDb(MYSQL))) {
            node.withEnv("DB_INIT_PASS_FILE", "/run/secrets/password")
                    .withEnv("INIT_DB_NAME", "shop")
                    .withEnv("ADMIN_PORT", "9009")
                    .withFileSystemBind(init.toString(), "/docker-entrypoint-initdb.d", BindMode.READ_ONLY)
                    .withFileSystemBind(password.toString(), "/run/secrets/password", BindMode.READ_ONLY)
                    .withFileSystemBind(data.toString(), "/data", BindMode.READ_WRITE)
                    .withExposedPorts(3307)
                    .withCreateContainerCmdModifier(command -> command.withUser(user)
                            .getHostConfig()
                            .withReadonlyRootfs(true)
                            .withCapDrop(Capability.ALL)
                            .withMemory(1L << 30)
                            .withNanoCPUs(500_000_000L))
                    .waitingFor(Wait.forHealthcheck().withStartupTimeout(Host.TIMEOUT))
                    .start();

            assertThat(MYSQL.execute(node.getMappedPort(3307), PASSWORD, "SELECT id FROM shop.t"))
                    .containsExactly("7");
            String cli = "docker exec " + node.getContainerId() + " shareddb ";
            shell.run(cli + "backup create --wait");
            assertThat(shell.run(cli + "backup verify manual --wait")).contains("verified");
            assertThat(data.resolve(shell.run(cli + "support-bundle"))).isNotEmptyFile();
            String reset = shell.run(cli + "account reset-password");
            String newPassword = reset.substring(reset.lastIndexOf(' ') + 1);
            MYSQL.awaitValue(node.getMappedPort(3307), newPassword, "SELECT id FROM shop.t", "7");
            assertThat(node.getLogs()).doesNotContain(" ERROR ", "\tat ");
        }
    }

    @Test
    void postgresSurvivesAnEngineCrashInAHardenedContainerOfAnUnknownUser() throws Exception {
        String name = prefix + "postgresql";
        Shell shell = new Shell(
                Shell.REPOSITORY, Map.of("NODE", name, "IMAGE", Images.sharedDb(POSTGRESQL), "PGPASSWORD", PASSWORD));
        shell.run("docker run --rm --user 0 -v $NODE:/data --entrypoint install $IMAGE -d -o 12345 /data /data/tmp");
        shell.run(Guide.block("docker.md", "-p 5433:5433")
                .replace("node1", name)
                .replace("-p 5433", "--user 12345 --read-only --cap-drop ALL --memory 1g -p 127.0.0.1:" + clientPort)
                .replace("shareddb:postgresql", "$IMAGE"));
        awaitHealthy(name);
        shell.run("docker exec -e PGPASSWORD $NODE psql -U postgres -c 'CREATE TABLE t AS SELECT 7 AS id'");
        shell.run("docker exec $NODE shareddb backup create --wait");
        assertThat(shell.run("docker exec $NODE shareddb backup verify manual --wait"))
                .contains("verified");
        assertThat(shell.run("docker logs $NODE"))
                .contains("is ready. Connect with: psql -h")
                .doesNotContain(" ERROR ", "\tat ");

        shell.run("docker exec $NODE sh -c 'kill -9 $(cat engine.pid)'");
        POSTGRESQL.awaitValue(clientPort, PASSWORD, "UPDATE t SET id = 8 RETURNING id", "8");
        Poll.until(
                "all zombies are reaped",
                Host.TIMEOUT,
                () -> !shell.succeeds("docker exec $NODE sh -c 'grep -qs zombie /proc/*/status'"));

        String reset = shell.run("docker exec $NODE shareddb account reset-password");
        POSTGRESQL.awaitValue(clientPort, reset.substring(reset.lastIndexOf(' ') + 1), "SELECT id FROM t", "8");
        shell.run("docker stop -t 60 $NODE");
        assertThat(state(name).getExitCodeLong()).isZero();
        assertThat(shell.run("docker run --rm --user 12345 -v $NODE:/data -e DB_INIT_PASS=x " + Images.sharedDb(MYSQL)
                        + " || true"))
                .contains("ENGINE_FAMILY: mysql (expected: postgresql");
    }

    @Test
    void imageOfAnotherFamilyIsRefusedWithTheRemedy() throws Exception {
        assertThat(Shell.ROOT.run("docker run --rm -e ENGINE_FAMILY=postgresql " + Images.sharedDb(MYSQL) + " || true"))
                .contains("--build-arg ENGINE=postgresql");
    }

    @Test
    void volumeOfAnotherUserIsRefusedWithTheRemedy() throws Exception {
        assertThat(Shell.ROOT.run(
                        "docker run --rm --user 12345 -e DB_INIT_PASS=x " + Images.sharedDb(MYSQL) + " || true"))
                .contains("uid 12345 cannot write to DATA_DIR", "chown");
    }

    @Test
    void singleNodeServesTheWebUiAndGrowsIntoACluster() throws Exception {
        String first = prefix + "node1";
        Shell.ROOT.run(documentedCommand("--name node1"));
        awaitHealthy(first);
        MYSQL.execute(clientPort, PASSWORD, "CREATE DATABASE shop");
        MYSQL.execute(clientPort, PASSWORD, "CREATE TABLE shop.t (id INT PRIMARY KEY) SELECT 1 AS id");
        assertWebUiUsesHttps(first);
        Shell.ROOT.run(documentedCommand("shareddb backup create"));

        String name = Shell.ROOT.run("docker exec " + first + " cat /data/node.name");
        Shell.ROOT.run("docker stop " + first + "; docker rm " + first + "; " + documentedCommand("--name node1"));
        awaitHealthy(first);
        assertThat(Shell.ROOT.run("docker exec " + first + " shareddb status")).contains(name + " ");

        Shell.ROOT.run(documentedCommand("cluster.secret") + "\n" + documentedCommand("docker network create"));
        Poll.until(
                "three nodes vote",
                Host.TIMEOUT,
                () -> Shell.ROOT
                                .run("docker exec " + first + " shareddb status || true")
                                .lines()
                                .filter(line -> line.matches(".*(LEADING|FOLLOWING) +yes .*"))
                                .count()
                        == 3);
        docker.killContainerCmd(first).exec();
        Poll.until("a new node accepts a write", Host.TIMEOUT, () -> {
            MYSQL.execute(clientPort + 1, PASSWORD, "REPLACE INTO shop.t VALUES (2)");
            return true;
        });
        MYSQL.awaitValue(clientPort + 2, PASSWORD, "SELECT SUM(id) FROM shop.t", "3");
    }

    private void assertWebUiUsesHttps(String container) throws Exception {
        String location =
                Host.get(adminPort, "/").headers().firstValue("Location").orElseThrow();
        assertThat(location).isEqualTo("https://127.0.0.1:" + adminPort + "/");

        String certificate = Shell.ROOT.run("docker exec " + container + " cat /data/client.crt");
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "node",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(certificate.getBytes(StandardCharsets.UTF_8))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        HttpClient browser = HttpClient.newBuilder()
                .sslContext(tls)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();

        HttpResponse<String> page = browser.send(
                HttpRequest.newBuilder(URI.create(location)).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).containsIgnoringCase("<!doctype html>");
        HttpRequest api =
                HttpRequest.newBuilder(URI.create(location + "v1/settings")).build();
        assertThat(browser.send(api, HttpResponse.BodyHandlers.discarding()).statusCode())
                .as("the API without a login")
                .isEqualTo(401);
    }

    /** Returns the guide's block that contains {@code text}, with this test's image, names and host ports. */
    private String documentedCommand(String text) throws IOException, InterruptedException {
        return Guide.block("docker.md", text)
                .replaceAll("(network|network create) shareddb", "$1 " + prefix + "network")
                .replaceAll("(?m) shareddb$", " " + Images.sharedDb(MYSQL))
                .replaceAll("\\bnode(\\d|\\$i)", prefix + "$0")
                .replace("-p 3307:", "-p " + clientPort + ":")
                .replace("-p 8008:", "-p " + adminPort + ":")
                .replace("3306 + i", (clientPort - 1) + " + i")
                .replace("8007 + i", (adminPort - 1) + " + i");
    }

    private void awaitHealthy(String container) {
        Poll.until(
                container + " is healthy",
                Host.TIMEOUT,
                () -> "healthy".equals(state(container).getHealth().getStatus()));
    }

    private ContainerState state(String container) {
        return docker.inspectContainerCmd(container).exec().getState();
    }
}
