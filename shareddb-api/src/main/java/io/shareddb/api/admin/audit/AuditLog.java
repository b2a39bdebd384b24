package io.shareddb.api.admin.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.access.Sealer;
import io.shareddb.api.admin.metadata.ClusterTables;
import io.shareddb.cluster.member.ClusterJson;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The audit log in the database. Who may write to the database could make a new chain; so the last hash is kept sealed,
 * which only nodes can do. Thread-safe; blocks.
 */
public final class AuditLog {
    private static final String ABOUT = "audit head";
    private static final int PAGE = 1000;

    private final ClusterTables tables;
    private final Sealer sealer;

    /** An entry as it is kept. */
    public record Line(String hash, String entry) {
        public JsonNode json() {
            try {
                return ClusterJson.mapper().readTree(entry);
            } catch (JsonProcessingException e) {
                return ClusterJson.mapper().createObjectNode().put("action", "unreadable: " + entry);
            }
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // nobody compares it
    private record Head(long number, String hash, byte[] seal) {
        static final Head NONE = new Head(0, AuditChain.START, new byte[0]);

        byte[] text() {
            return (number + " " + hash).getBytes(StandardCharsets.US_ASCII);
        }
    }

    public AuditLog(ClusterTables tables, Sealer sealer) {
        this.tables = tables;
        this.sealer = sealer;
    }

    /** Writes {@code entries} in order; returns when a majority of the nodes has them. */
    void append(List<AuditEntry> entries) {
        tables.write(connection -> {
            try (PreparedStatement first = connection.prepareStatement(
                    "INSERT INTO shareddb.audit_head (id, number, hash, seal) VALUES (1, 0, ?, '')"
                            + " ON DUPLICATE KEY UPDATE id = id")) {
                first.setString(1, AuditChain.START); // others wait for this row
                first.executeUpdate();
            }
            Head head = head(connection, " FOR UPDATE");
            boolean genuine = head.number() == 0 || isSealed(head);
            for (AuditEntry entry : entries) {
                String text = text(entry.numbered(head.number() + 1));
                head = new Head(head.number() + 1, AuditChain.hash(head.hash(), text), new byte[0]);
                insert(connection, head, text);
            }
            return update(connection, head, genuine);
        });
    }

    private static String text(AuditEntry entry) {
        try {
            return ClusterJson.mapper().writeValueAsString(entry);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an audit entry as JSON", e);
        }
    }

    private static void insert(Connection connection, Head head, String text) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO shareddb.audit (number, entry, hash) VALUES (?, ?, ?)")) {
            insert.setLong(1, head.number());
            insert.setString(2, text);
            insert.setString(3, head.hash());
            insert.executeUpdate();
        }
    }

    /** @param genuine false if no node wrote the head before this one: a seal would vouch for a forged chain */
    private int update(Connection connection, Head head, boolean genuine) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(
                "UPDATE shareddb.audit_head SET number = ?, hash = ?, seal = ? WHERE id = 1")) {
            update.setLong(1, head.number());
            update.setString(2, head.hash());
            update.setBytes(3, genuine ? sealer.seal(head.text(), ABOUT) : new byte[0]);
            return update.executeUpdate();
        }
    }

    private static Head head(Connection connection, String lock) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(
                        "SELECT number, hash, seal FROM shareddb.audit_head WHERE id = 1" + lock);
                ResultSet rows = query.executeQuery()) {
            return rows.next() ? new Head(rows.getLong(1), rows.getString(2), rows.getBytes(3)) : Head.NONE;
        }
    }

    /** Seals the last hash anew if the cluster's secret was changed. For the leader, now and then. */
    public void renew() {
        Head head = tables.read(Head.NONE, connection -> head(connection, ""));
        if (head.number() > 0 && !sealer.isCurrent(head.seal(), ABOUT) && isSealed(head)) {
            tables.write(connection -> {
                Head locked = head(connection, " FOR UPDATE");
                return update(connection, locked, isSealed(locked));
            });
        }
    }

    private boolean isSealed(Head head) {
        return sealer.open(head.seal(), ABOUT)
                .filter(text -> java.util.Arrays.equals(text, head.text()))
                .isPresent();
    }

    public long size() {
        return tables.read(Head.NONE, connection -> head(connection, "")).number();
    }

    /** The newest first, older than {@code before}. */
    public List<Line> page(long before, int limit) {
        return lines("number < " + before + " ORDER BY number DESC LIMIT " + limit);
    }

    /** The oldest first, from behind {@code after}; empty at the end. */
    public List<Line> next(long after) {
        return lines("number > " + after + " ORDER BY number LIMIT " + PAGE);
    }

    private List<Line> lines(String condition) {
        return tables.read(List.<Line>of(), connection -> {
            List<Line> lines = new ArrayList<>();
            try (PreparedStatement query =
                            connection.prepareStatement("SELECT hash, entry FROM shareddb.audit WHERE " + condition);
                    ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    lines.add(new Line(rows.getString(1), rows.getString(2)));
                }
            }
            return lines;
        });
    }

    /** Looks at every entry. What is written meanwhile does not matter. */
    public AuditChain.Result verify() {
        Head head = tables.read(Head.NONE, connection -> head(connection, ""));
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
