package io.shareddb.engine.mysql.variables;

import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The time zone of an engine's machine, for which {@code time_zone=SYSTEM} stands. An engine reports only an ambiguous
 * abbreviation, so this class identifies the zone by its offsets.
 *
 * @param offsets the offset in seconds at each of the sampled instants
 */
public record SystemZone(List<Integer> offsets) {
    public static final String SYSTEM = "SYSTEM";

    private static final String UTC = "+00:00";

    /** Later instants would depend on the release of the time zone data. */
    private static final List<Instant> SAMPLES = LocalDate.of(1980, 1, 1)
            .datesUntil(LocalDate.of(2024, 1, 1), Period.ofDays(21))
            .map(day -> day.atStartOfDay().toInstant(ZoneOffset.UTC))
            .toList();

    /** Returns the query whose single row {@link #parse} takes. It leaves the session's zone alone. */
    public static String query() {
        return SAMPLES.stream()
                .map(instant -> "'" + LocalDate.ofInstant(instant, ZoneOffset.UTC) + "'")
                .map(day -> "TIMESTAMPDIFF(SECOND," + day + ",CONVERT_TZ(" + day + ",'+00:00','SYSTEM')) AS o")
                .collect(Collectors.joining(",", "SELECT ", ""));
    }

    public static SystemZone parse(List<?> row) {
        return new SystemZone(
                row.stream().map(cell -> Integer.valueOf(String.valueOf(cell))).toList());
    }

    static SystemZone of(ZoneId zone) {
        ZoneRules rules = zone.getRules();
        return new SystemZone(SAMPLES.stream()
                .map(instant -> rules.getOffset(instant).getTotalSeconds())
                .toList());
    }

    /** Returns a value for {@code time_zone} that means this zone on any machine. Equal zones get equal values. */
    public String name() {
        if (offsets.stream().distinct().count() == 1) {
            return offsets.getFirst() == 0
                    ? UTC
                    : ZoneOffset.ofTotalSeconds(offsets.getFirst()).getId();
        }
        String best = "";
        long bestMatches = -1;
        for (String candidate : regions().toList()) {
            List<Integer> other = of(ZoneId.of(candidate)).offsets();
            long matches = IntStream.range(0, offsets.size())
                    .filter(i -> offsets.get(i).equals(other.get(i)))
                    .count();
            if (matches > bestMatches) {
                best = candidate;
                bestMatches = matches;
            }
        }
        return best;
    }

    /** Like {@link #name}, but prefers the name that this machine uses. */
    public String familiarName() {
        String own = ZoneId.systemDefault().getId();
        return regions().anyMatch(own::equals) && is(own) ? own : name();
    }

    private static Stream<String> regions() {
        return ZoneId.getAvailableZoneIds().stream()
                .filter(id -> id.matches("(Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific)/.*"))
                .sorted();
    }

    /** Returns whether a value of {@code time_zone} means this zone. */
    public boolean is(String value) {
        boolean known = ZoneId.getAvailableZoneIds().contains(value) || value.matches("[+-](0\\d|1[0-4]):[0-5]\\d");
        return known && equals(of(ZoneId.of(value)));
    }

    /** Returns one spelling for all names of UTC, and any other value unchanged. */
    static String normalize(String value) {
        return value.matches("(?i)(Etc/)?(UTC|GMT)") ? UTC : value;
    }
}
