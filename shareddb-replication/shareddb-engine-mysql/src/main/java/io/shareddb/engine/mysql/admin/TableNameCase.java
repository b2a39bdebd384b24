package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.client.AdminSession;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Determines an engine's {@code lower_case_table_names}, as its variant. The default depends on the file system, and
 * engines with different values would apply one change to different tables. Stateless. Methods block.
 */
public final class TableNameCase {
    /** The default on a case-insensitive file system. The binlog and the catalog then spell names differently. */
    public static final String UNSUPPORTED = "lower_case_table_names=2";

    /** The engine stores and logs all names in lower case. */
    public static final String LOWER = "lower_case_table_names=1";

    private static final String PREFIX = "lower_case_table_names=";

    private TableNameCase() {}

    /** Asks a running engine. */
    public static String read(AdminSession session) {
        return PREFIX + session.value("SELECT @@lower_case_table_names");
    }

    /** Returns the value of a managed engine with the administrator's {@code options} in {@code directory}. */
    public static String predict(List<String> options, Path directory) {
        boolean chosen = options.stream().anyMatch(option -> option.matches("--(loose.)?lower.case[\\w-]*(=1)?"));
        return PREFIX + (chosen || !options(directory).isEmpty() ? 1 : 0);
    }

    /** Returns the options that the file system of {@code directory} requires. The directory must not be empty. */
    public static List<String> options(Path directory) {
        List<String> names =
                Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).toList();
        boolean ignoresCase = names.stream()
                .map(name -> name.toUpperCase(Locale.ROOT))
                .anyMatch(upper -> !names.contains(upper) && new File(directory.toFile(), upper).exists());
        return ignoresCase ? List.of("--" + PREFIX + 1) : List.of();
    }
}
