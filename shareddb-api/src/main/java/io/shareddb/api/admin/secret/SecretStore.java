package io.shareddb.api.admin.secret;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.access.Sealer;
import io.shareddb.api.admin.metadata.ClusterTables;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Secrets with their last versions, encrypted for nodes of the cluster before they reach the database. Thread-safe;
 * blocks.
 */
public final class SecretStore {
    static final int KEPT_VERSIONS = 10;
    private static final long NOTE_READ_MILLIS = 60_000;

    private final ClusterTables tables;
    private final Sealer sealer;
    private final Clock clock;

    /**
     * A secret without its value.
     *
     * @param readAt to a minute; null: not yet
     */
    public record About(
            String name,
            int version,
            String changedAt,
            String changedBy,
            @Nullable String readAt,
            @Nullable String readBy) {}

    /** One version. */
    public record Value(String name, int version, String value, String changedAt, String changedBy) {
        @Override
        public String toString() {
            return name;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // nobody compares it
    private record Row(
            String name, int version, byte[] sealed, String changedBy, long changedMillis, long readMillis) {}

    public SecretStore(ClusterTables tables, Sealer sealer, Clock clock) {
        this.tables = tables;
        this.sealer = sealer;
        this.clock = clock;
    }

    private static String about(String name, int version) {
        return "secret " + version + " " + name;
    }

    public List<About> list() {
        return tables.read(List.<About>of(), connection -> {
            List<About> all = new ArrayList<>();
            try (PreparedStatement query = connection.prepareStatement(
                            "SELECT name, version, changed_millis, changed_by, read_millis, read_by FROM shareddb.secrets s"
                                    + " WHERE version = (SELECT MAX(version) FROM shareddb.secrets o WHERE o.name = s.name)"
                                    + " ORDER BY name");
                    ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    long read = rows.getLong(5);
                    all.add(new About(
                            rows.getString(1),
                            rows.getInt(2),
                            Instant.ofEpochMilli(rows.getLong(3)).toString(),
                            rows.getString(4),
                            read == 0 ? null : Instant.ofEpochMilli(read).toString(),
                            rows.getString(6)));
                }
            }
            return all;
        });
    }

    /** @param version 0 for the newest */
    public Optional<Value> find(String name, int version, String reader) {
        Optional<Row> found = tables.read(Optional.<Row>empty(), connection -> row(connection, name, version, ""));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Row row = found.get();
        byte[] plain = sealer.open(row.sealed(), about(name, row.version()))
                .orElseThrow(() -> new ProblemException(new Problem(
                        500,
                        "secret-unreadable",
                        "The secret cannot be decrypted",
                        name + " was encrypted with a different CLUSTER_SECRET",
                        "set CLUSTER_SECRET_PREVIOUS to the previous cluster secret, or store the secret again")));
        long now = clock.millis();
        if (now - row.readMillis() > NOTE_READ_MILLIS) {
            noteRead(row, reader, now);
        }
        return Optional.of(new Value(
                name,
                row.version(),
                new String(plain, StandardCharsets.UTF_8),
                Instant.ofEpochMilli(row.changedMillis()).toString(),
                row.changedBy()));
    }

    private void noteRead(Row row, String reader, long now) {
        tables.note(connection -> {
            try (PreparedStatement update = connection.prepareStatement(
                    "UPDATE shareddb.secrets SET read_by = ?, read_millis = ? WHERE name = ? AND version = ?")) {
                update.setString(1, reader);
                update.setLong(2, now);
                update.setString(3, row.name());
                update.setInt(4, row.version());
                return update.executeUpdate();
            }
        });
    }

    /** A new version; returns its number, from 1. */
    public int put(String name, String value, String by) {
        return tables.write(connection -> {
            int version =
                    row(connection, name, 0, " FOR UPDATE").map(Row::version).orElse(0) + 1;
            insert(connection, name, version, value, by);
            delete(connection, name, version - KEPT_VERSIONS);
            return version;
        });
    }

    private void insert(Connection connection, String name, int version, String value, String by) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO shareddb.secrets"
                + " (name, version, sealed, changed_by, changed_millis) VALUES (?, ?, ?, ?, ?)")) {
            insert.setString(1, name);
            insert.setInt(2, version);
            insert.setBytes(3, sealer.seal(value.getBytes(StandardCharsets.UTF_8), about(name, version)));
            insert.setString(4, by);
            insert.setLong(5, clock.millis());
            insert.executeUpdate();
        }
    }

    /** With all versions; false if there was none. */
    public boolean delete(String name) {
        return tables.write(connection -> delete(connection, name, Integer.MAX_VALUE)) > 0;
    }

    private static int delete(Connection connection, String name, int upTo) throws SQLException {
        try (PreparedStatement delete =
                connection.prepareStatement("DELETE FROM shareddb.secrets WHERE name = ? AND version <= ?")) {
            delete.setString(1, name);
            delete.setInt(2, upTo);
            return delete.executeUpdate();
        }
    }

    /**
     * Encrypts again what only the previous secret of the cluster opens, so that nodes can forget that one. For the
     * leader, now and then.
     */
    public void renew() {
        List<Row> old = tables.read(List.<Row>of(), connection -> all(connection)).stream()
                .filter(row -> !sealer.isCurrent(row.sealed(), about(row.name(), row.version())))
                .toList();
        for (Row row : old) {
            String about = about(row.name(), row.version());
            Optional<byte[]> plain = sealer.open(row.sealed(), about);
            if (plain.isPresent()) {
                tables.write(connection -> {
                    try (PreparedStatement update = connection.prepareStatement(
                            "UPDATE shareddb.secrets SET sealed = ? WHERE name = ? AND version = ?")) {
                        update.setBytes(1, sealer.seal(plain.get(), about));
                        update.setString(2, row.name());
                        update.setInt(3, row.version());
                        return update.executeUpdate();
                    }
                });
            }
        }
    }

    private static final String ROW =
            "SELECT name, version, sealed, changed_by, changed_millis, read_millis FROM shareddb.secrets";

    private static Optional<Row> row(Connection connection, String name, int version, String lock) throws SQLException {
        String condition = version == 0 ? "" : " AND version = " + version;
        try (PreparedStatement query = connection.prepareStatement(
                ROW + " WHERE name = ?" + condition + " ORDER BY version DESC LIMIT 1" + lock)) {
            query.setString(1, name);
            List<Row> rows = rows(query);
            return rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(0));
        }
    }

    private static List<Row> all(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(ROW)) {
            return rows(query);
        }
    }

    private static List<Row> rows(PreparedStatement query) throws SQLException {
        List<Row> all = new ArrayList<>();
        try (ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                all.add(new Row(
                        rows.getString(1),
                        rows.getInt(2),
                        rows.getBytes(3),
                        rows.getString(4),
                        rows.getLong(5),
                        rows.getLong(6)));
            }
        }
        return all;
    }
}
