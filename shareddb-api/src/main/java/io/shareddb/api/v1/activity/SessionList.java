package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.activity.NodeSession;
import io.shareddb.api.admin.activity.SessionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/sessions}.
 *
 * @param items clients of all nodes, by id
 * @param total how many they are
 * @param missing names of the nodes that did not answer in time
 */
public record SessionList(List<SessionView> items, int total, List<String> missing) {
    public SessionList {
        items = List.copyOf(items);
        missing = List.copyOf(missing);
    }

    /** What one node tells another. */
    record Part(List<NodeSession> items) {
        Part {
            items = List.copyOf(items);
        }
    }

    /**
     * Puts together what the nodes know: a statement that a client sent to a follower may wait in the leader's engine,
     * for one that came through another follower.
     */
    static SessionList merge(List<NodeSession> all, List<String> missing) {
        Map<String, SessionView> peers = new HashMap<>();
        Map<String, String> clients = new HashMap<>(); // by the session that works for them
        for (NodeSession known : all) {
            String id = known.session().id();
            if (known.peer()) {
                peers.put(id, known.session());
            } else {
                clients.put(id, id);
                if (known.worksAs() != null) {
                    clients.put(known.worksAs(), id);
                }
            }
        }
        List<SessionView> items = new ArrayList<>();
        for (NodeSession known : all) {
            if (!known.peer()) {
                SessionView executing = known.worksAs() == null ? null : peers.get(known.worksAs());
                SessionView there = executing == null ? known.session() : executing;
                items.add(known.session().at(there, client(clients, there.blockedBy())));
            }
        }
        items.sort(Comparator.comparingLong(session -> Long.parseLong(session.id())));
        return new SessionList(items, items.size(), missing);
    }

    private static @Nullable String client(Map<String, String> clients, @Nullable String id) {
        return id == null ? null : clients.get(id);
    }
}
