package org.example.shop;

import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** An application that brings its own database. Each instance runs one node of the cluster. */
@SpringBootApplication
public class ShopApplication {
    private static final Logger log = LoggerFactory.getLogger(ShopApplication.class);

    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    /** Spring closes the node after the connection pool, which depends on it. */
    @Bean
    SharedDbNode node(
            @Value("${node.directory}") String directory,
            @Value("${node.first-port}") int port,
            @Value("${node.peers}") String[] peers,
            @Value("${node.password}") String password,
            @Value("${node.secret}") String secret)
            throws IOException {
        SharedDbNode node = SharedDbNode.builder()
                .dataDirectory(Path.of(directory))
                .ports(port, port + 1, port + 2)
                .peers(peers)
                .password(password)
                .set(Setting.CLUSTER_SECRET, secret)
                .set(Setting.NODE_NAME, "shop-" + port)
                .start();
        node.onRoleChange(role -> log.info("the role of this node is {}", role));
        node.failure().thenAccept(cause -> log.error("the node has failed; restart the application", cause));
        return node;
    }

    /** The pool always connects to this instance's node, which forwards to the leader. */
    @Bean
    HikariDataSource dataSource(SharedDbNode node) throws InterruptedException, TimeoutException {
        node.awaitReady(Duration.ofMinutes(2));
        log.info("the node is ready: {}", node.status().summary());
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(node.dataSource());
        return pool;
    }
}
