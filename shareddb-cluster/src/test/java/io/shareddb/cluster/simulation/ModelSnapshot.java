package io.shareddb.cluster.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * A snapshot of a simulated engine's data.
 *
 * @param position the GTID of the last transaction, or an empty string if there is none
 * @param content the transactions in commit order
 */
record ModelSnapshot(String position, List<ModelTransaction> content) {
    /**
     * Serializes the snapshot. The first line is the position. Each further line has the GTID and the keys of one
     * transaction, separated by spaces. Every line ends with {@code \n}.
     */
    String serialize() {
        StringBuilder text = new StringBuilder(position).append('\n');
        content.forEach(transaction -> text.append(transaction.transactionId())
                .append(' ')
                .append(String.join(" ", transaction.keys()))
                .append('\n'));
        return text.toString();
    }

    /** Parses the output of {@link #serialize}. */
    static ModelSnapshot parse(String text) {
        List<String> lines = List.of(text.split("\n", -1));
        List<ModelTransaction> content = new ArrayList<>();
        for (String line : lines.subList(1, lines.size() - 1)) {
            List<String> words = List.of(line.split(" ", -1));
            content.add(new ModelTransaction(words.get(0), words.subList(1, words.size())));
        }
        return new ModelSnapshot(lines.get(0), content);
    }
}
