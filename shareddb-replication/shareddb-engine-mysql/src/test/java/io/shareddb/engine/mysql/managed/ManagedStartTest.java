package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.MemoryBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagedStartTest {
    private static final List<String> GOOD = List.of("--loose-back-log=70");
    private static final List<String> BAD = List.of("--loose-back-log=71");

    private final List<List<String>> attempts = new ArrayList<>();
    private ManagedStart start;

    @BeforeEach
    void startOnce(@TempDir Path directory) throws InterruptedException {
        start = new ManagedStart(directory, new MemoryBudget(128), 96, 128);
        run(Map.of("back_log", "70"), _ -> true);
        attempts.clear();
    }

    private void run(Map<String, String> values, Predicate<List<String>> works) throws InterruptedException {
        start.values().set(values);
        start.run(
                options -> {
                    attempts.add(options);
                    if (!works.test(options)) {
                        throw new BrokenEngineException("the engine exited");
                    }
                },
                () -> false);
    }

    @Test
    void onlyHarmlessOptionsReachTheCommandLine() throws InterruptedException {
        run(
                Map.of(
                        "back_log", "70",
                        "init_file", "/tmp/x",
                        "plugin_load", "x",
                        "sql_mode", "ANSI",
                        "thread_handling", "a b",
                        "innodb_buffer_pool_size", String.valueOf(1L << 55)),
                _ -> true);

        assertThat(attempts).containsExactly(GOOD);
    }

    @Test
    void badValueGivesWayToTheLastWorkingOne() throws InterruptedException {
        run(Map.of("back_log", "71"), GOOD::equals);

        assertThat(attempts).containsExactly(BAD, GOOD);
        assertThat(start.values().failure()).isPresent();
    }

    @Test
    void valueThatNoLongerWorksIsNoSignOfDamage() throws InterruptedException {
        run(Map.of("back_log", "70"), List::isEmpty);

        assertThat(attempts).containsExactly(GOOD, List.of());
        assertThat(start.obstacle("back_log", "70")).isPresent();
    }

    @Test
    void damageIsReportedAfterEachDistinctAttempt() {
        assertThatThrownBy(() -> run(Map.of("back_log", "70", "sql_mode", "ANSI"), _ -> false))
                .isInstanceOf(BrokenEngineException.class);

        assertThat(attempts).containsExactly(GOOD, List.of());
    }

    @Test
    void killedStartIsNotRepeated() {
        start.values().set(Map.of("back_log", "71"));

        assertThatThrownBy(() -> start.run(
                        options -> {
                            attempts.add(options);
                            throw new BrokenEngineException("the engine exited");
                        },
                        () -> true))
                .isExactlyInstanceOf(EngineException.class);
        assertThat(attempts).containsExactly(BAD);
    }
}
