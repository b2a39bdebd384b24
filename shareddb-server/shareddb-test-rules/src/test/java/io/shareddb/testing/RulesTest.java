package io.shareddb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasses;

import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.slf4j.LoggerFactory;

/** Uses a separate launcher to run classes that each break one rule. Surefire does not run nested classes itself. */
class RulesTest {
    @Test
    void everyKindOfSkipFailsTheRun() {
        assertThat(failures(DisabledClass.class, Skipping.class))
                .contains(
                        "DisabledClass: later",
                        "Skipping.disabled: later",
                        "Skipping.assuming: Assumption failed: no tool",
                        "Skipping.empty: no invocations");
    }

    @Test
    void aLeakedBufferFailsItsClass() {
        assertThat(failures(Leaking.class)).contains("Buffers were not released", "Leaking.leaks");
    }

    @Test
    void onlyUnexpectedErrorsAndStackTracesFailATest() {
        assertThat(failures(Logging.class))
                .contains("surprising error", "surprising trace", "LEAK")
                .doesNotContain("provoked error", "plain warning");
    }

    @Test
    void theBuildGivesEveryTestATimeout() {
        assertThat(System.getProperty("junit.jupiter.execution.timeout.default"))
                .matches("\\d+[smh]");
    }

    private static String failures(Class<?>... types) {
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClasses(types))
                                .configurationParameter(LogCheck.ENABLED, "true")
                                .build(),
                        summary);
        return summary.getSummary().getFailures().stream()
                .map(failure ->
                        failure.getException() + " " + failure.getException().getCause())
                .toList()
                .toString();
    }

    static class Skipping {
        @Test
        @Disabled("later")
        void disabled() {}

        @Test
        void assuming() {
            assumeTrue(false, "no tool");
        }

        @ParameterizedTest(allowZeroInvocations = true)
        @MethodSource("nothing")
        void empty(String value) {}

        static List<String> nothing() {
            return List.of();
        }
    }

    @Disabled("later")
    static class DisabledClass {
        @Test
        void test() {}
    }

    static class Leaking {
        @Test
        void leaks() {
            ByteBufAllocator.DEFAULT.buffer(1).writeByte(1);
        }
    }

    static class Logging {
        @Test
        @ExpectedLog("provoked")
        void logs() {
            var log = LoggerFactory.getLogger(Logging.class);
            log.error("provoked error");
            log.error("LEAK: never permitted, even if provoked");
            log.warn("plain warning");
            log.error("surprising error");
            log.warn("surprising trace", new IllegalStateException());
        }
    }
}
