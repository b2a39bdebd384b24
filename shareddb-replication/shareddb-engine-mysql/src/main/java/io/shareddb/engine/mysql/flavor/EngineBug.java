package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.EngineVersion;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The publicly reported engine bugs that affect Shared DB. {@code docs/reference/engines.md} lists them too. */
public enum EngineBug {
    /**
     * The applier searches the index with the best statistics. If the table's first index is unique, it then accepts
     * the first match without a comparison.
     */
    WRONG_ROW("MDEV-38731", "10.6.26", "10.11.17", "11.4.11", "11.8.7"),
    /** An account without privileges can remove the password of any other account (CVE-2026-97380). */
    PASSWORD_REMOVAL("MDEV-40470", "10.6.28", "10.11.19", "11.4.13", "11.8.9", "12.3.3", "13.0.2"),
    /** Crash recovery leaves an XA transaction prepared, whether or not the binlog commits it. */
    XA_RECOVERY("MDEV-21469"),
    /** The binlog has the deletion of a row that a cascade of the same statement has already deleted. */
    REPEATED_DELETION("MySQL bug 102586");

    private final String report;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> fixes;

    /** @param fixes the first release with the fix in each series; any other series counts as affected */
    EngineBug(String report, String... fixes) {
        this.report = report;
        this.fixes = List.of(fixes);
    }

    /** Returns the bugs that affect at least one of the given versions. */
    public static Set<EngineBug> affecting(List<String> versions) {
        return Stream.of(values())
                .filter(bug -> versions.stream().anyMatch(bug::affects))
                .collect(Collectors.toSet());
    }

    /** Returns whether an engine may have this bug, given its {@code VERSION()}, which is empty if it is unknown. */
    public boolean affects(String version) {
        if (version.isEmpty()) {
            return true;
        }
        EngineVersion release = EngineVersion.parse(version);
        return version.contains("MariaDB") == report.startsWith("MDEV-")
                && fixes.stream()
                        .map(EngineVersion::parse)
                        .noneMatch(fix -> release.isSameSeries(fix) && release.compareTo(fix) >= 0);
    }

    /** Returns the report and the releases with a fix, for a message. */
    public String describe() {
        return fixes.isEmpty() ? report : report + ", fixed in " + String.join(", ", fixes);
    }
}
