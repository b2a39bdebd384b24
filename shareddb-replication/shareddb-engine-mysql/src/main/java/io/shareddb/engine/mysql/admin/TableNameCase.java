package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.mysql.client.AdminSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Determines an engine's {@code lower_case_table_names}, as its variant. The default depends on the file system, and
 * engines with different values would apply one change to different tables. Stateless. Methods block.
 */
public final class TableNameCase {
    private static final String PREFIX = "lower_case_table_names=";

    private TableNameCase() {}

    /** Asks a running engine. */
    public static String read(AdminSession session) {
        return PREFIX + session.value("SELECT @@lower_case_table_names");
    }

    /** Returns the value that an engine with {@code options} chooses for data in {@code directory}. */
    public static String predict(List<String> options, Path directory) {
        if (options.stream().anyMatch(option -> option.matches("--(loose.)?lower.case[\\w-]*(=1)?"))) {
            return PREFIX + 1;
        }
        return EngineFiles.call("cannot write to " + directory, () -> {
            Path probe = Files.writeString(directory.resolve(".case-probe"), "");
            boolean ignoresCase = Files.exists(directory.resolve(".CASE-PROBE"));
            Files.delete(probe);
            return PREFIX + (ignoresCase ? 2 : 0);
        });
    }
}
