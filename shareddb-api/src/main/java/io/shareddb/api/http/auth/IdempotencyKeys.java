package io.shareddb.api.http.auth;

import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.access.AeadCipher;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.MetadataStore.IdempotencyRecords;
import io.shareddb.log.io.ClockWatch;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a request with an {@code Idempotency-Key} at most once within a day, across all nodes.
 *
 * <p>The key is committed before the request runs, and the encrypted response is committed afterwards. If a retry finds
 * a key without a response, it fails with an "outcome unknown" problem. Thread-safe; blocks.
 *
 * @see <a href="https://datatracker.ietf.org/doc/draft-ietf-httpapi-idempotency-key-header/">the IETF draft</a>
 */
public final class IdempotencyKeys {
    private static final Logger log = LoggerFactory.getLogger(IdempotencyKeys.class);
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final Problem OUTCOME_UNKNOWN = new Problem(
            409,
            "outcome-unknown",
            "The outcome of this request is unknown",
            "an earlier request with this key is still running, or its response could not be stored",
            "Retry later. If the error persists, check whether the change was applied before you use a new key.");

    private final IdempotencyRecords records;
    private final AeadCipher cipher;
    private final Clock clock;
    private final ClockWatch watch;

    /**
     * The value stored for a key. It is encrypted because requests and responses can contain secrets.
     *
     * @param fingerprint the hash of the request
     * @param response the response, or null until it has been stored
     */
    record Attempt(String fingerprint, @Nullable ForwardedResponse response) {}

    public IdempotencyKeys(IdempotencyRecords records, AeadCipher cipher, Clock clock) {
        this.records = records;
        this.cipher = cipher;
        this.clock = clock;
        this.watch = new ClockWatch(clock::millis, System::nanoTime);
    }

    /**
     * Returns the handler of {@code endpoint}, wrapped in the idempotency check. Dry runs and requests without a key
     * bypass the check.
     */
    public Endpoint.Handler guard(Endpoint endpoint) {
        return request -> {
            Optional<String> key = request.idempotencyKey();
            Caller caller = request.caller();
            if (key.isEmpty() || request.dryRun() || !caller.scope().includes(Scope.WRITE)) {
                return endpoint.handler().handle(request);
            }
            Request buffered = request.withBody(request.readBody());
            String id = hash(caller.name(), caller.scope(), caller.login() == null, key.get());
            String fingerprint = hash(endpoint.method(), endpoint.path(), buffered.fingerprint());
            if (!tryClaim(id, fingerprint)) {
                return replay(id, fingerprint);
            }
            return execute(endpoint.handler(), buffered, id, fingerprint);
        };
    }

    private boolean tryClaim(String id, String fingerprint) {
        long now = clock.millis();
        records.deleteExpired(watch.settledMillis(RETENTION));
        return records.putIfAbsent(id, encrypt(id, new Attempt(fingerprint, null)), now + RETENTION.toMillis());
    }

    private Response execute(Endpoint.Handler handler, Request request, String id, String fingerprint)
            throws Exception {
        Response response;
        try {
            response = handler.handle(request);
        } catch (ProblemException e) {
            if (e.problem().code().equals("busy")) { // Nothing was executed, so the client may retry with the same key.
                records.delete(id);
                throw e;
            }
            // Other errors are stored, because a failed procedure may have committed part of its work.
            response = new Response.Buffered(
                    e.problem().status(), Problem.MEDIA_TYPE, Json.toBytes(e.problem()), Map.of());
        }
        if (response instanceof Response.Buffered bufferedResponse
                && bufferedResponse.body().length <= MAX_RESPONSE_BYTES) {
            byte[] attempt = encrypt(id, new Attempt(fingerprint, bufferedResponse.toForwarded()));
            try {
                records.update(id, attempt);
            } catch (ProblemException e) {
                log.info("cannot store the response for an idempotency key: {}", e.getMessage());
            }
        }
        return response;
    }

    private Response replay(String id, String fingerprint) throws IOException {
        byte[] encrypted = records.find(id).orElse(new byte[0]);
        byte[] json =
                cipher.decrypt(encrypted, associatedData(id)).orElseThrow(() -> new ProblemException(OUTCOME_UNKNOWN));
        Attempt attempt = ClusterJson.mapper().readValue(json, Attempt.class);
        if (!attempt.fingerprint().equals(fingerprint)) {
            throw new ProblemException(Problem.keyReused());
        }
        ForwardedResponse response = attempt.response();
        if (response == null) {
            throw new ProblemException(OUTCOME_UNKNOWN);
        }
        return Response.of(response).withHeader("Idempotent-Replayed", "true");
    }

    private byte[] encrypt(String id, Attempt attempt) {
        return cipher.encrypt(Json.toBytes(attempt), associatedData(id));
    }

    private static String associatedData(String id) {
        return "request " + id;
    }

    private static String hash(Object... parts) {
        return Sha256.hex(Json.toBytes(parts));
    }
}
