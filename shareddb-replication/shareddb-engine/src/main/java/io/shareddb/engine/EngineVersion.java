package io.shareddb.engine;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version of an engine. The last number is the patch release, and the numbers before it are the series. All
 * releases of one series use compatible data.
 *
 * @param minor {@link #NO_MINOR} for a version with two numbers, such as PostgreSQL's {@code 18.6}
 */
public record EngineVersion(int major, int minor, int patch) implements Comparable<EngineVersion> {
    public static final int NO_MINOR = -1;

    private static final Pattern VERSION_PATTERN = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)");
    private static final Pattern TWO_NUMBERS = Pattern.compile("(\\d+)\\.(\\d+)");

    /**
     * Parses the first {@code a.b.c} in {@code text}, for example in {@code mariadbd Ver 11.4.5-MariaDB for
     * linux-systemd}. A version with two numbers must be the whole text.
     *
     * @throws EngineException if the text contains no version
     */
    public static EngineVersion parse(String text) {
        Matcher twoNumbers = TWO_NUMBERS.matcher(text);
        if (twoNumbers.matches()) {
            return new EngineVersion(
                    Integer.parseInt(twoNumbers.group(1)), NO_MINOR, Integer.parseInt(twoNumbers.group(2)));
        }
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

    /** Returns the series, for example {@code 11.4} or {@code 18}. */
    public String series() {
        return minor == NO_MINOR ? String.valueOf(major) : major + "." + minor;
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
        return series() + "." + patch;
    }
}
