package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.access.Sealer;
import io.shareddb.api.admin.metadata.AuditRecords;
import io.shareddb.api.admin.metadata.AuditRecords.Batch;
import io.shareddb.api.admin.metadata.AuditRecords.Entry;
import io.shareddb.api.admin.metadata.AuditRecords.Head;
import io.shareddb.cluster.member.ClusterJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The audit log, stored in the database. A user with write access to the database could forge a new chain, so the last
 * hash is also stored encrypted with a key that only nodes have. Thread-safe; methods block.
 */
public final class AuditLog {
    private static final String ABOUT = "audit head";
    private static final int PAGE = 1000;

    private final AuditRecords records;
    private final Sealer sealer;

    /** A stored entry and its hash. */
    public record Line(String hash, String entry) {
        public JsonNode json() {
            try {
                return ClusterJson.mapper().readTree(entry);
            } catch (JsonProcessingException e) {
                return ClusterJson.mapper().createObjectNode().put("action", "unreadable: " + entry);
            }
        }
    }

    public AuditLog(AuditRecords records, Sealer sealer) {
        this.records = records;
        this.sealer = sealer;
    }

    /** Appends {@code entries} in order, and returns once a quorum has stored them. */
    void append(List<AuditEntry> entries) {
        records.append(head -> {
            List<Entry> chained = new ArrayList<>();
            long number = head.number();
            String hash = head.hash();
            for (AuditEntry entry : entries) {
                number++;
                String text = text(entry.numbered(number));
                hash = AuditChain.hash(hash, text);
                chained.add(new Entry(number, hash, text));
            }
            return new Batch(chained, newHead(number, hash, head.number() == 0 || isSealed(head)));
        });
    }

    private static String text(AuditEntry entry) {
        try {
            return ClusterJson.mapper().writeValueAsString(entry);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an audit entry as JSON", e);
        }
    }

    /**
     * Creates the head record of the chain.
     *
     * @param genuine false if the previous head was not written by a node; the new head then gets no seal, because a
     *     seal would vouch for a forged chain
     */
    private Head newHead(long number, String hash, boolean genuine) {
        return new Head(number, hash, genuine ? sealer.seal(sealedText(number, hash), ABOUT) : new byte[0]);
    }

    private static byte[] sealedText(long number, String hash) {
        return (number + " " + hash).getBytes(StandardCharsets.US_ASCII);
    }

    /** Re-encrypts the last hash if the cluster secret has changed. The leader calls this method periodically. */
    public void renew() {
        Head head = records.head();
        if (head.number() > 0 && !sealer.isCurrent(head.seal(), ABOUT) && isSealed(head)) {
            records.updateHead(locked -> newHead(locked.number(), locked.hash(), isSealed(locked)));
        }
    }

    private boolean isSealed(Head head) {
        return sealer.open(head.seal(), ABOUT)
                .filter(text -> java.util.Arrays.equals(text, sealedText(head.number(), head.hash())))
                .isPresent();
    }

    public long size() {
        return records.head().number();
    }

    /** Returns up to {@code limit} entries with numbers below {@code before}, newest first. */
    public List<Line> page(long before, int limit) {
        return lines(records.before(before, limit));
    }

    /**
     * Returns the next page of entries with numbers above {@code after}, oldest first. The list is empty at the end of
     * the log.
     */
    public List<Line> next(long after) {
        return lines(records.after(after, PAGE));
    }

    private static List<Line> lines(List<Entry> entries) {
        return entries.stream()
                .map(entry -> new Line(entry.hash(), entry.text()))
                .toList();
    }

    /** Verifies the entire chain. Entries that are appended during the verification are ignored. */
    public AuditChain.Result verify() {
        Head head = records.head();
        AuditChain chain = new AuditChain();
        while (chain.result().entries() < head.number()) {
            List<Line> lines = next(chain.result().entries());
            if (lines.isEmpty()) {
                return wrong(
                        chain, "entries after " + chain.result().entries() + " are missing, up to " + head.number());
            }
            for (Line line : lines) {
                if (chain.result().entries() < head.number() && !chain.add(line.hash(), line.entry())) {
                    return chain.result();
                }
            }
        }
        boolean beyond = head.number() == 0 && !next(0).isEmpty();
        if (beyond
                || (head.number() > 0
                        && (!isSealed(head) || !chain.result().hash().equals(head.hash())))) {
            return wrong(chain, "the entire audit log was replaced: its last hash was not written by a node");
        }
        return chain.result();
    }

    private static AuditChain.Result wrong(AuditChain chain, String problem) {
        return new AuditChain.Result(
                chain.result().entries(),
                chain.result().hash(),
                Optional.ofNullable(chain.result().problem()).orElse(problem));
    }
}
