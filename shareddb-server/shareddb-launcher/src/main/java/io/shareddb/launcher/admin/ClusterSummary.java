package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.Figures;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.launcher.terminal.Terminal.Colour;
import io.shareddb.launcher.terminal.TextTable;
import java.util.List;

/** Formats the response of {@code GET /v1/cluster} for a terminal. */
public final class ClusterSummary {
    static final List<Column> NODES = List.of(
            Column.of("NODE", "/id"),
            Column.of("ROLE", "/role"),
            Column.of("STATE", "/state"),
            Column.of("VOTER", "/votes").as(Figures::yes),
            Column.of("CLIENT ADDRESS", "/mysql"),
            Column.of("WEB UI", "/ui"),
            Column.of("SEQ", "/appliedSeq"),
            Column.of("BEHIND", "/lagTransactions"),
            Column.of("LAG", "/lagSeconds").as(Figures::seconds),
            Column.of("SESSIONS", "/clients"),
            Column.of("DISK FREE", "/disk/freeBytes").as(Figures::bytes));

    private ClusterSummary() {}

    /** Returns whether the responding node knows a leader. */
    static boolean led(JsonNode cluster) {
        return !cluster.path("leader").asText("").isEmpty()
                && !cluster.path("leader").isNull();
    }

    /** Formats the cluster's health, a table of the nodes, and the reasons for their states. */
    public static String of(JsonNode cluster, Terminal terminal) {
        JsonNode health = cluster.path("health");
        Colour colour =
                switch (health.path("level").asText()) {
                    case "ok" -> Colour.GOOD;
                    case "warn" -> Colour.WARNING;
                    default -> Colour.BAD;
                };
        StringBuilder text = new StringBuilder(cluster.path("name").asText())
                .append(": ")
                .append(terminal.colour(colour, health.path("sentence").asText()))
                .append(System.lineSeparator())
                .append("Leader: ")
                .append(led(cluster) ? cluster.path("leader").asText() : "none")
                .append(", epoch ")
                .append(cluster.path("epoch").asText())
                .append(". ")
                .append(health.path("advice").asText())
                .append(System.lineSeparator())
                .append(TextTable.of(cluster.path("nodes"), NODES));
        for (JsonNode node : cluster.path("nodes")) {
            String reason = node.path("reason").asText("");
            if (!reason.isBlank() && !node.path("reason").isNull()) {
                text.append(System.lineSeparator())
                        .append(node.path("id").asText())
                        .append(": ")
                        .append(reason.strip());
            }
        }
        return text.toString();
    }
}
