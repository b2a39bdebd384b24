package io.shareddb.engine.mysql.history;

import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.log.io.Sha256;
import io.shareddb.protocol.wire.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link RowScope} of each change, for an undo of the changed columns. Not thread-safe.
 *
 * <p>All changes of one row share a scope. A Bloom filter finds the rows that may have several changes, and only these
 * are kept in memory. The search waits for the first request, because a scope matters only if its row changed later.
 */
final class RowScopes {
    private static final int MAX_SHARING_CHANGES = 100_000;
    private static final int HASHES = 4;
    private static final int BITS_PER_ROW = 32;
    private static final int MAX_BITS = 1 << 26;

    private final SpooledChanges changes;
    private final LongFunction<TableUndo> tables;
    private final Function<String, RefusedException> cannotUndo;
    private final MessageDigest digest = Sha256.newDigest();
    private final Map<Long, RowScope> sharedByPosition = new HashMap<>();
    private boolean searched;

    private record RowId(long tableId, Bytes identity) {}

    RowScopes(SpooledChanges changes, LongFunction<TableUndo> tables, Function<String, RefusedException> cannotUndo) {
        this.changes = changes;
        this.tables = tables;
        this.cannotUndo = cannotUndo;
    }

    RowScope of(UndoStep step) {
        if (!searched) {
            shareScopes(findRepeatedRows());
            searched = true;
        }
        RowScope shared = sharedByPosition.get(step.position());
        return shared != null ? shared : extend(new RowScope(), step);
    }

    /** Returns all rows that a change left and a later change of the transaction found, and a few other rows. */
    private Set<RowId> findRepeatedRows() {
        int bits = Math.clamp(BITS_PER_ROW * changes.count(), 1, MAX_BITS);
        BitSet written = new BitSet(bits);
        Set<RowId> repeated = new HashSet<>();
        changes.forEach(step -> {
            RowId before = idOf(step, step.change().before());
            if (before != null && Arrays.stream(hashes(before, bits)).allMatch(written::get)) {
                repeated.add(before);
                requireWithinLimit(repeated.size());
            }
            RowId after = idOf(step, step.change().after());
            if (after != null) {
                Arrays.stream(hashes(after, bits)).forEach(written::set);
            }
        });
        return repeated;
    }

    private void shareScopes(Set<RowId> repeated) {
        Map<RowId, RowScope> current = new HashMap<>();
        changes.forEach(step -> {
            RowId before = idOf(step, step.change().before());
            RowId after = idOf(step, step.change().after());
            RowScope earlier = before == null ? null : current.remove(before);
            boolean mayChangeAgain = after != null && repeated.contains(after);
            if (earlier == null && !mayChangeAgain) {
                return;
            }
            RowScope scope = extend(earlier == null ? new RowScope() : earlier, step);
            sharedByPosition.put(step.position(), scope);
            requireWithinLimit(sharedByPosition.size());
            if (mayChangeAgain) {
                current.put(after, scope);
            }
        });
    }

    private RowScope extend(RowScope scope, UndoStep step) {
        tables.apply(step.tableId()).extend(scope, step.change());
        return scope;
    }

    /** Returns null if there is no row, or if all scopes of its table are whole rows. */
    private @Nullable RowId idOf(UndoStep step, @Nullable List<@Nullable Object> row) {
        TableUndo table = tables.apply(step.tableId());
        return row == null || table.wholeRowsReason().isPresent()
                ? null
                : new RowId(step.tableId(), table.identity(row));
    }

    private int[] hashes(RowId row, int bits) {
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(row.tableId()).array());
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(row.identity().toByteArray()));
        int[] hashes = new int[HASHES];
        Arrays.setAll(hashes, _ -> Math.floorMod(hash.getInt(), bits));
        return hashes;
    }

    private void requireWithinLimit(int count) {
        if (count > MAX_SHARING_CHANGES) {
            throw cannotUndo.apply("the transaction changed the same rows too often for an undo of single columns"
                    + " (expected: at most " + MAX_SHARING_CHANGES
                    + " changes of such rows, or an undo of all columns)");
        }
    }
}
