package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Separates the load warnings that indicate altered data from harmless ones. The engine also warns about an
 * {@code ENUM} value without a label, and about anything that the expression of a generated column raises. Stateless.
 */
final class LoadWarnings {
    private static final String DATA_TRUNCATED = "1265";

    /** The codes for too few or too many values in a row, and for a duplicate key with or without its name. */
    private static final Set<String> ROW_LOSS_CODES = Set.of("1261", "1262", "1062", "1586");

    private LoadWarnings() {}

    /** Returns the warnings that indicate lost or altered data, as readable text. */
    static List<String> findHarmful(SnapshotFrame.Table table, List<List<@Nullable String>> warnings) {
        List<String> harmful = new ArrayList<>();
        for (List<@Nullable String> warning : warnings) {
            String code = String.valueOf(warning.get(1));
            String message = String.valueOf(warning.get(2));
            if (ROW_LOSS_CODES.contains(code) || changesValue(table, code, message)) {
                harmful.add(code + " " + message);
            }
        }
        return harmful;
    }

    private static boolean changesValue(SnapshotFrame.Table table, String code, String message) {
        for (int i = 0; i < table.columns().size(); i++) {
            String name = Quoting.unquote(table.columns().get(i));
            boolean mentionsColumn = message.contains("'" + name + "'") || message.contains("`" + name + "`");
            boolean isUnlabeledEnum =
                    code.equals(DATA_TRUNCATED) && !table.loads().get(i).isEmpty();
            if (mentionsColumn && !isUnlabeledEnum) {
                return true;
            }
        }
        return false;
    }
}
