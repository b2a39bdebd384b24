package io.shareddb.server.chaos;

import io.shareddb.server.chaos.SqlChaos.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload in which clients on any node append to lists and read them back. All reads of a list must be prefixes of
 * the same sequence. A client must see its own appends, and must never see less than it read before on the same
 * connection.
 */
final class ListAppends implements Workload {
    private static final int APPENDS_PER_LIST = 150;
    private static final int CONCURRENT_LISTS = 4;

    private final History history;
    private final Dialect dialect;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger sequence = new AtomicInteger();
    private final Map<Integer, String> longestReads = new ConcurrentHashMap<>();

    ListAppends(History history, Dialect dialect) {
        this.history = history;
        this.dialect = dialect;
    }

    @Override
    public String name() {
        return "append";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE lists (id INT PRIMARY KEY, items TEXT NOT NULL)");
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        Map<Integer, String> previousReads = new ConcurrentHashMap<>();
        return () -> {
            int number = sequence.incrementAndGet();
            int list = number / (APPENDS_PER_LIST * CONCURRENT_LISTS) * CONCURRENT_LISTS
                    + ThreadLocalRandom.current().nextInt(CONCURRENT_LISTS);
            String item = client + "." + number + ",";
            History.Attempt attempt = history.begin(name(), node, list + " " + item);
            try {
                statement.executeUpdate(
                        "INSERT INTO lists VALUES (" + list + ", '" + item + "') " + dialect.appendOnConflict());
                attempt.committed();
                outcomes.recordCommit(item);
            } catch (SQLException e) {
                outcomes.recordOutcome(item, attempt.failed(e, true));
                return !Outcome.isConnectionLost(e);
            }
            return read(list, item, node, statement, previousReads);
        };
    }

    private boolean read(int list, String item, int node, Statement statement, Map<Integer, String> previousReads) {
        String items;
        try {
            items = String.join("", Rows.column(statement, "SELECT items FROM lists WHERE id = " + list));
        } catch (SQLException e) {
            return !Outcome.isConnectionLost(e);
        }
        String found = "append: node " + node + " shows list " + list + " as …" + tail(items);
        if (!("," + items).contains("," + item)) {
            history.recordViolation(found + " without " + item + " that the same session appended");
        }
        String last = previousReads.getOrDefault(list, "");
        if (!items.startsWith(last)) {
            history.recordViolation(found + " after the same session read …" + tail(last));
        }
        previousReads.put(list, items);
        checkPrefix(found, list, items);
        return true;
    }

    private void checkPrefix(String found, int list, String items) {
        longestReads.compute(list, (id, longestSoFar) -> {
            String previous = longestSoFar == null ? "" : longestSoFar;
            String longer = previous.length() > items.length() ? previous : items;
            String shorter = previous.length() > items.length() ? items : previous;
            if (!longer.startsWith(shorter)) {
                history.recordViolation(found + " but another read returned …" + tail(previous));
            }
            return longer;
        });
    }

    private static String tail(String items) {
        return items.substring(Math.max(0, items.length() - 60));
    }

    @Override
    public void check(Statement statement) throws SQLException {
        List<String> found = new ArrayList<>();
        Map<Integer, String> stored = new HashMap<>();
        for (String row : Rows.column(statement, "SELECT CONCAT(id, ':', items) FROM lists")) {
            int colon = row.indexOf(':');
            String items = row.substring(colon + 1);
            stored.put(Integer.parseInt(row.substring(0, colon)), items);
            Arrays.stream(items.split(",")).map(item -> item + ",").forEach(found::add);
        }
        longestReads.forEach((list, read) -> {
            String items = stored.getOrDefault(list, "");
            if (!items.startsWith(read)) {
                history.recordViolation("append: at the end, list " + list + " is …" + tail(items)
                        + " but a read returned …" + tail(read));
            }
        });
        outcomes.contradictions(found).forEach(contradiction -> history.recordViolation("append: " + contradiction));
    }
}
