package io.shareddb.api.v1.security;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.audit.AuditChain;
import io.shareddb.api.admin.audit.AuditLog;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves the audit log and verifies its integrity. Thread-safe. */
public final class AuditEndpoints implements EndpointGroup {
    private static final int DEFAULT_ENTRIES = 200;
    private static final int MAX_ENTRIES = 1000;

    private final AuditLog audit;
    private volatile @Nullable Verification lastVerification;

    private record Verification(AuditChain.Result result, Instant at) {}

    /**
     * The result of this node's last verification of the entire log.
     *
     * @param entries the current number of entries in the log
     */
    record Chain(long entries, boolean intact, String verifiedAt) {}

    /** One page of entries, newest first. */
    record Page(Chain chain, List<JsonNode> items) {}

    public AuditEndpoints(AuditLog audit) {
        this.audit = audit;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/audit", Scope.OPERATE, this::page),
                Endpoint.get(
                        "/v1/audit/export",
                        Scope.OPERATE,
                        request -> new Response.Streamed("text/plain; charset=utf-8", Map.of(), this::export)),
                Endpoint.post("/v1/audit/verify", Scope.OPERATE, request -> verify()));
    }

    private Response page(Request request) {
        int limit = request.query("limit", DEFAULT_ENTRIES, 1, MAX_ENTRIES);
        int before = request.query("before", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
        Verification verification = lastVerification;
        if (verification == null) {
            verification = verifyChain();
        }
        Chain chain = new Chain(
                audit.size(),
                verification.result().problem() == null,
                verification.at().toString());
        return Response.json(new Page(
                chain,
                audit.pageBefore(before, limit).stream()
                        .map(AuditLog.Line::json)
                        .toList()));
    }

    private Verification verifyChain() {
        Verification verification =
                new Verification(audit.verify(), Instant.now().truncatedTo(ChronoUnit.MILLIS));
        lastVerification = verification;
        return verification;
    }

    private Response verify() {
        Verification verification = verifyChain();
        String problem = verification.result().problem();
        if (problem != null) {
            throw new ProblemException(new Problem(
                    409,
                    "audit-altered",
                    "The audit log was tampered with",
                    problem + "; the " + verification.result().entries() + " preceding entries are intact",
                    "compare the audit log with an export and with the nodes' log files, which also"
                            + " contain every entry"));
        }
        return Response.json(Map.of(
                "entries", verification.result().entries(),
                "intact", true,
                "hash", verification.result().hash(),
                "verifiedAt", verification.at().toString()));
    }

    private void export(OutputStream out) throws IOException {
        long written = 0;
        for (List<AuditLog.Line> lines = audit.pageAfter(0); !lines.isEmpty(); lines = audit.pageAfter(written)) {
            for (AuditLog.Line line : lines) {
                out.write((line.hash() + " " + line.entry() + "\n").getBytes(StandardCharsets.UTF_8));
                written = Math.max(written + 1, line.json().path("number").asLong());
            }
        }
    }
}
