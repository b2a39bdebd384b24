package io.shareddb.api.admin.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineException;
import io.shareddb.testing.ExpectedLog;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OperationRegistryTest {

    @Test
    @ExpectedLog("operation op-\\w+ failed")
    void errorInATaskFailsItsOperation() throws Exception {
        Operation operation = run(progress -> {
            throw new StackOverflowError();
        });

        assertThat(operation.state()).isEqualTo(Operation.FAILED);
    }

    @Test
    void engineFailureReachesTheAdministrator() throws Exception {
        Operation operation = run(progress -> {
            throw new EngineException("the engine has stopped");
        });

        assertThat(operation.phase()).isEqualTo("the engine has stopped");
    }

    @Test
    void seventeenthOperationIsRefused() {
        var request = new OperationRegistry.OperationRequest("test", "Test", null, "root", Optional.empty(), null);
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        try (OperationRegistry registry = new OperationRegistry("node1", Clock.systemUTC())) {
            for (int i = 0; i < 16; i++) {
                registry.start(request, progress -> outcome.get());
            }

            assertThatThrownBy(() -> registry.start(request, progress -> outcome.get()))
                    .hasMessageContaining("16 operations");
        }
    }

    private static Operation run(OperationRegistry.Task task) throws Exception {
        CompletableFuture<Operation> finished = new CompletableFuture<>();
        try (OperationRegistry registry = new OperationRegistry("node1", Clock.systemUTC())) {
            registry.addListener(operation -> {
                if (!operation.running()) {
                    finished.complete(operation);
                }
            });
            registry.start(
                    new OperationRegistry.OperationRequest("test", "Test", null, "root", Optional.empty(), null), task);
            return finished.get(20, TimeUnit.SECONDS);
        }
    }
}
