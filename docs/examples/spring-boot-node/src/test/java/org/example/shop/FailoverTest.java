package org.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.shareddb.node.SharedDbNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs three instances of the application, and stops the one that leads. */
class FailoverTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private final List<ConfigurableApplicationContext> instances = new CopyOnWriteArrayList<>();

    /** Spring Boot configures the process's logging at each start, and that step is not thread-safe. */
    private final Semaphore loggingSetup = new Semaphore(1);

    @TempDir
    Path directory;

    @Test
    void ordersSurviveTheLossOfTheLeader() throws Exception {
        // The instances start in parallel, because each one waits for the cluster.
        CompletableFuture.allOf(IntStream.of(14440, 14450, 14460)
                        .mapToObj(port -> CompletableFuture.runAsync(() -> start(port), NEW_THREAD))
                        .toArray(CompletableFuture[]::new))
                .orTimeout(5, TimeUnit.MINUTES)
                .join();
        ConfigurableApplicationContext leader = awaitLeader();
        leader.getBean(Orders.class).place(1, "lamp");
        SharedDbNode node = leader.getBean(SharedDbNode.class);
        assertThat(node.backUp("before-failover", TIMEOUT).seq()).isPositive();

        instances.remove(leader);
        leader.close();

        awaitLeader();
        Orders orders = instances.get(0).getBean(Orders.class);
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> orders.place(2, "desk"));
        assertThat(instances.get(1).getBean(Orders.class).items()).containsExactly("lamp", "desk");
    }

    @Test
    void classPathHasNoDriverOfAnotherFamily() {
        assertThatThrownBy(() -> Class.forName("com.mysql.cj.jdbc.Driver")).isInstanceOf(ClassNotFoundException.class);
    }

    private void start(int port) {
        SpringApplication application = new SpringApplication(ShopApplication.class);
        application.addInitializers(context -> loggingSetup.release());
        loggingSetup.acquireUninterruptibly();
        instances.add(application.run(
                "--node.directory=" + directory.resolve(String.valueOf(port)),
                "--node.first-port=" + port,
                "--node.peers=127.0.0.1:14442,127.0.0.1:14452,127.0.0.1:14462"));
    }

    private ConfigurableApplicationContext awaitLeader() {
        return await().atMost(TIMEOUT).until(this::findLeader, Optional::isPresent).orElseThrow();
    }

    private Optional<ConfigurableApplicationContext> findLeader() {
        return instances.stream()
                .filter(instance -> instance.getBean(SharedDbNode.class).role() == SharedDbNode.Role.LEADER)
                .findFirst();
    }

    @AfterEach
    void stopInstances() {
        instances.forEach(ConfigurableApplicationContext::close);
    }
}
