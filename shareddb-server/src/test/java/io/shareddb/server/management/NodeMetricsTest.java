package io.shareddb.server.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.shareddb.cluster.peer.NodeState;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.server.proxy.config.ProxyMetrics;
import io.shareddb.server.statistics.Execution;
import io.shareddb.server.statistics.StatementStatistics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private static final Path DEPLOY = Path.of("..", "docs", "deploy");
    private static final Pattern METRIC = Pattern.compile("\\b(shareddb|jvm|process|system)_[a-z0-9_]+");

    private final ProxyMetrics proxy = new ProxyMetrics();
    private final StatementStatistics statements = new StatementStatistics(10, System::currentTimeMillis);
    private final EngineMonitor engine = new EngineMonitor(Optional::empty);
    private final Histogram sync = new Histogram(2);
    private final NodeMetrics metrics = new NodeMetrics(
            new NodeMetrics.Sources(
                    () -> NodeStatus.withoutEngine(NodeState.LEADING, "", 3, null, 12),
                    List::of,
                    () -> 7,
                    proxy,
                    engine),
            new DurationMetrics(() -> Map.of("log_sync", sync), statements));

    @AfterEach
    void close() {
        metrics.close();
        engine.close();
    }

    /** Names as queries use them. */
    private Set<String> names() {
        return metrics.text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll("[{ ].*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void figuresAreThoseOfTheMoment() {
        assertThat(metrics.text()).contains("shareddb_proxy_connections_total 0.0\n");
        proxy.connections.increment();
        sync.recordValue(100);
        statements.count(
                statements.counter("SELECT 1", "SELECT 1", true), "", new Execution(300, true, true, false, 1, 0));

        assertThat(metrics.text())
                .contains("shareddb_proxy_connections_total 1.0\n")
                .contains("shareddb_proxy_sessions 7.0\n")
                .contains("shareddb_committed_seq 12.0\n")
                .contains("shareddb_epoch 3.0\n")
                .contains("shareddb_state{state=\"LEADING\"} 1.0\n")
                .contains("shareddb_state{state=\"FAILED\"} 0.0\n")
                .contains("# TYPE shareddb_commit_stage_seconds summary\n")
                .contains("shareddb_commit_stage_seconds{stage=\"log_sync\",quantile=\"0.99\"} 1.0E-4\n")
                .contains("# TYPE shareddb_statement_seconds histogram\n")
                .contains("shareddb_statement_seconds_bucket{executed_by=\"leader\",le=\"2.56E-4\"} 0\n")
                .contains("shareddb_statement_seconds_bucket{executed_by=\"leader\",le=\"5.12E-4\"} 1\n")
                .contains("shareddb_statement_seconds_count{executed_by=\"leader\"} 1\n")
                .contains("shareddb_statement_errors_total{executed_by=\"leader\"} 1.0\n");
    }

    @Test
    void everyMetricIsExplained() {
        String text = metrics.text();
        Set<String> helped = text.lines()
                .filter(line -> line.startsWith("# HELP shareddb"))
                .map(line -> line.split(" ", 4)[2])
                .collect(Collectors.toSet());
        assertThat(text.lines()
                        .filter(line -> line.startsWith("# TYPE shareddb"))
                        .map(line -> line.split(" ", 4)[2]))
                .allMatch(helped::contains);
    }

    @Test
    void dashboardAsksForMetricsThatExist() throws Exception {
        JsonNode dashboard = JsonMapper.builder()
                .build()
                .readTree(DEPLOY.resolve("grafana-dashboard.json").toFile());
        System.gc(); // the JVM's pauses are there from the first one on
        while (!names().contains("jvm_gc_pause_seconds_max")) { // the JVM reports a pause on another thread
            System.gc();
        }
        assertThat(asked(dashboard.findValuesAsText("expr").stream()))
                .hasSizeGreaterThan(20)
                .isSubsetOf(names());
        assertThat(asked(dashboard.findValuesAsText("definition").stream())).isSubsetOf(names());
    }

    @Test
    void alertsAskForMetricsThatExist() throws Exception {
        JsonNode rules = new YAMLMapper()
                .readTree(DEPLOY.resolve("prometheus-rules.yaml").toFile());
        assertThat(asked(rules.findValuesAsText("expr").stream()))
                .hasSizeGreaterThan(8)
                .isSubsetOf(names());
        for (JsonNode rule : rules.path("groups").path(0).path("rules")) {
            assertThat(rule.path("annotations").path("summary").asText()).isNotEmpty();
        }
    }

    @Test
    void documentNamesMetricsThatExist() throws Exception {
        Set<String> named = asked(Files.readString(Path.of("..", "docs", "operations.md"))
                .lines()
                .filter(line -> line.startsWith("| `shareddb_")));
        assertThat(named).hasSizeGreaterThan(20);
        Set<String> there = names();
        assertThat(named).allMatch(name -> there.stream().anyMatch(known -> known.startsWith(name)));
    }

    private static Set<String> asked(Stream<String> expressions) {
        return expressions
                .flatMap(text -> METRIC.matcher(text).results().map(found -> found.group()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
