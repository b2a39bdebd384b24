package io.shareddb.api.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.access.AeadCipher;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.MetadataStore.IdempotencyRecords;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the outcome that the retry of a request reports. */
class IdempotencyKeysTest {
    private final FakeRecords records = new FakeRecords();
    private Instant now = Instant.EPOCH;
    private final InstantSource time = () -> now;
    private final IdempotencyKeys keys =
            new IdempotencyKeys(records, new AeadCipher(List.of(new byte[32])), time.withZone(ZoneOffset.UTC));

    @Test
    void stepOfTheClockDoesNotRunARequestTwice() throws Exception {
        send(request -> Response.noContent());
        now = now.plus(Duration.ofDays(2));

        assertStatus(retry(), 204);
    }

    @Test
    void retryDuringTheFirstRequestHasAnUnknownOutcome() throws Exception {
        send(request -> {
            assertOutcomeUnknown();
            return Response.noContent();
        });

        assertStatus(retry(), 204);
    }

    @Test
    void errorIsReplayedBecauseAPartMayHaveCommitted() throws Exception {
        assertStatus(send(failWith(Problem.badRequest("the procedure failed"))), 400);

        assertStatus(retry(), 400);
    }

    @Test
    void requestThatABusyNodeRefusedMayRunAgain() throws Exception {
        assertThatThrownBy(() -> send(failWith(Problem.busy("too many sessions"))))
                .isInstanceOf(ProblemException.class);

        assertStatus(send(request -> Response.noContent()), 204);
    }

    @Test
    void successIsReportedEvenIfItCannotBeStored() throws Exception {
        records.refusesUpdates = true;
        assertStatus(send(request -> Response.noContent()), 204);

        assertOutcomeUnknown();
    }

    @Test
    void retryAfterALargeResponseHasAnUnknownOutcome() throws Exception {
        assertStatus(send(request -> Response.text("text/plain", "x".repeat(65 << 10))), 200);

        assertOutcomeUnknown();
    }

    @Test
    void retryAfterAStreamedResponseHasAnUnknownOutcome() throws Exception {
        send(request -> new Response.Streamed("text/plain", Map.of(), out -> {}));

        assertOutcomeUnknown();
    }

    private Response send(Endpoint.Handler handler) throws Exception {
        return keys.guard(Endpoint.post("/v1/query", Scope.WRITE, handler))
                .handle(new Request(
                        Caller.CLUSTER,
                        Map.of(),
                        Map.of(Request.IDEMPOTENCY_KEY, "0123456789abcdef"),
                        InputStream.nullInputStream()));
    }

    private Response retry() throws Exception {
        return send(request -> {
            throw new AssertionError("the request ran twice");
        });
    }

    private static Endpoint.Handler failWith(Problem problem) {
        return request -> {
            throw new ProblemException(problem);
        };
    }

    private void assertOutcomeUnknown() {
        assertThatThrownBy(this::retry)
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        e -> assertThat(e.problem().code()).isEqualTo("outcome-unknown"));
    }

    private static void assertStatus(Response response, int status) {
        assertThat(((Response.Buffered) response).status()).isEqualTo(status);
    }

    private static final class FakeRecords implements IdempotencyRecords {
        private final Map<String, byte[]> values = new HashMap<>();
        private boolean refusesUpdates;
        private long expiry;

        @Override
        public boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis) {
            expiry = expiresMillis;
            return values.putIfAbsent(id, ciphertext) == null;
        }

        @Override
        public Optional<byte[]> find(String id) {
            return Optional.ofNullable(values.get(id));
        }

        @Override
        public void update(String id, byte[] ciphertext) {
            if (refusesUpdates) {
                throw new ProblemException(Problem.unavailable("no leader"));
            }
            values.replace(id, ciphertext);
        }

        @Override
        public void delete(String id) {
            values.remove(id);
        }

        @Override
        public void deleteExpired(long nowMillis) {
            if (expiry < nowMillis) {
                values.clear();
            }
        }
    }
}
