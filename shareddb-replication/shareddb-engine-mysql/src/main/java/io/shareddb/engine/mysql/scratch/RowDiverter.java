package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.mysql.dump.Spool;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the {@code INSERT} statements that {@link DumpWriter} writes, and diverts those of chosen tables to
 * {@link WithheldRows}. Not thread-safe.
 */
final class RowDiverter implements DumpLoader.Diverter {
    static final int HEAD_BYTES = 512;
    private static final String NAME = "((?:`[^`]*+`)++)";
    static final Pattern USE = Pattern.compile("USE ?" + NAME);
    static final Pattern INSERT = Pattern.compile("INSERT INTO " + NAME + " \\(");

    private final WithheldRows withheld;
    private final Supplier<List<TableChecksum>> chooser;
    private @Nullable Map<String, TableChecksum> chosen; // By quoted name.
    private String quotedDatabase = "";

    /**
     * Creates a diverter for one dump.
     *
     * @param chooser returns the tables to divert; called once, before the first row, when all tables exist
     */
    RowDiverter(WithheldRows withheld, Supplier<List<TableChecksum>> chooser) {
        this.withheld = withheld;
        this.chooser = chooser;
    }

    @Override
    public boolean divert(Spool statement) throws IOException {
        String head = statement.head(HEAD_BYTES);
        Matcher use = USE.matcher(head);
        if (use.matches()) {
            quotedDatabase = use.group(1);
        }
        Matcher insert = INSERT.matcher(head);
        if (!insert.lookingAt()) {
            return false;
        }
        if (chosen == null) {
            chosen = chooser.get().stream().collect(Collectors.toMap(WithheldRows::quotedName, table -> table));
        }
        TableChecksum table = chosen.get(quotedDatabase + "." + insert.group(1));
        if (table != null) {
            withheld.add(table, statement);
        }
        return table != null;
    }
}
