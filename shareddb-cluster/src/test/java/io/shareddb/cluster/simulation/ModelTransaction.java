package io.shareddb.cluster.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A transaction of a simulated engine, which inserts unique keys.
 *
 * @param transactionId an id in the format of {@link io.shareddb.cluster.role.ToyFamily}
 * @param keys the keys of the inserted rows, in order
 */
record ModelTransaction(String transactionId, List<String> keys) {
    /** Returns the number of this transaction within its GTID domain. */
    long number() {
        return number(transactionId);
    }

    static long number(String transactionId) {
        return transactionId.isEmpty()
                ? 0
                : Long.parseLong(transactionId.substring(transactionId.lastIndexOf('-') + 1));
    }

    /** Returns one event per row. */
    List<ByteBuffer> events() {
        return keys.stream()
                .map(key -> StandardCharsets.US_ASCII.encode(key + "\n").asReadOnlyBuffer())
                .toList();
    }

    static ModelTransaction read(String transactionId, String events) {
        return new ModelTransaction(
                transactionId, List.of(events.split("\n", -1)).subList(0, (int)
                        events.chars().filter(c -> c == '\n').count()));
    }
}
