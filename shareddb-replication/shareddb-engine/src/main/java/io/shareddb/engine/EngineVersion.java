package io.shareddb.engine;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of an engine. All patch releases of one {@code major.minor} series use compatible data. */
public record EngineVersion(int major, int minor, int patch) implements Comparable<EngineVersion> {
    private static final Pattern VERSION_PATTERN = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)");

    /**
     * Parses the first {@code a.b.c} in {@code text}, for example in {@code mariadbd Ver 11.4.5-MariaDB for
     * linux-systemd}.
     *
     * @throws EngineException if the text contains no version
     */
    public static EngineVersion parse(String text) {
        Matcher matcher = VERSION_PATTERN.matcher(text);
        if (!matcher.find()) {
            throw new EngineException(
                    "engine version: '" + text.strip() + "' (expected: something like 11.4.5-MariaDB or 9.7.4)");
        }
        return new EngineVersion(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Integer.parseInt(matcher.group(3)));
    }

    /** Returns whether both versions belong to the same series and therefore use compatible data. */
    public boolean isSameSeries(EngineVersion other) {
        return major == other.major && minor == other.minor;
    }

    /** Returns whether this version belongs to a later series than {@code other}. */
    public boolean isNewerSeriesThan(EngineVersion other) {
        return major != other.major ? major > other.major : minor > other.minor;
    }

    @Override
    public int compareTo(EngineVersion other) {
        int byMajor = Integer.compare(major, other.major);
        int byMinor = byMajor != 0 ? byMajor : Integer.compare(minor, other.minor);
        return byMinor != 0 ? byMinor : Integer.compare(patch, other.patch);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
