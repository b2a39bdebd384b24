package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInUseException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.spi.EngineOwner;
import java.util.List;
import java.util.Optional;

/**
 * The row on an external engine that names its owner. The row is written without the binlog, and a reseed keeps it.
 *
 * @param cluster the id of the owner's cluster
 * @param node the id of the owner
 * @param voters the ids of the cluster's voters with an engine, including future voters; empty if unknown
 */
record OwnerMarker(String cluster, String node, List<String> voters) {
    private static final String TABLE = "mysql.shareddb_node";

    /** Returns the engine's marker, or empty if no node has claimed the engine. */
    static Optional<OwnerMarker> read(AdminSession session) {
        if (!Catalog.of(session).hasTable("mysql", "shareddb_node")) {
            return Optional.empty();
        }
        return session.row("SELECT * FROM " + TABLE)
                .map(row -> new OwnerMarker(
                        AdminSession.text(row, "cluster_id"),
                        AdminSession.text(row, "node_id"),
                        split(AdminSession.text(row, "voters"))));
    }

    private static List<String> split(String ids) {
        return ids.isEmpty() ? List.of() : List.of(ids.split(",", -1));
    }

    /**
     * Throws unless {@code claimant} may claim the engine. The cluster id is not compared, because a recovery changes
     * it.
     */
    void requireOwner(AdminSession session, String address, EngineOwner claimant) {
        if (node.equals(claimant.node())) {
            return;
        }
        requireAbandoned(session, address);
        if (!node.equals(claimant.formerNode())) {
            throw new EngineException("the engine at " + address + " belongs to node " + node + " of cluster " + cluster
                    + ", but this is node " + claimant.node() + ". The engine was not changed. Set ENGINE_HOST and"
                    + " ENGINE_PORT to this node's own engine, or start a node with an empty DATA_DIR to take over"
                    + " from " + node);
        }
    }

    /** Throws {@link EngineInUseException} if the owner's operator is connected. */
    void requireAbandoned(AdminSession session, String address) {
        if (OwnerLease.isHeld(session)) {
            throw new EngineInUseException(
                    "the engine at " + address + " belongs to node " + node + ", which is running."
                            + " The engine was not changed. Each node needs its own engine: check ENGINE_HOST"
                            + " and ENGINE_PORT");
        }
    }

    /** Stores this marker. The session must not write to the binlog. */
    void write(AdminSession session) {
        session.execute(
                "CREATE TABLE IF NOT EXISTS " + TABLE + " (id INT PRIMARY KEY, cluster_id VARCHAR(200) NOT NULL,"
                        + " node_id VARCHAR(200) NOT NULL, voters TEXT NOT NULL) ENGINE=InnoDB");
        session.execute("REPLACE INTO " + TABLE + " VALUES (1, " + Quoting.string(cluster) + ", " + Quoting.string(node)
                + ", " + Quoting.string(String.join(",", voters)) + ")");
    }

    /** Replaces the voters if {@code node} still owns the engine. The session must not write to the binlog. */
    static void writeVoters(AdminSession session, String node, List<String> voters) {
        session.execute("UPDATE " + TABLE + " SET voters=" + Quoting.string(String.join(",", voters))
                + " WHERE node_id=" + Quoting.string(node));
    }
}
