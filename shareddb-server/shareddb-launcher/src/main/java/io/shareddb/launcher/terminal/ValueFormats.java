package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats API values in human-readable form. Stateless. */
public final class ValueFormats {
    private static final String[] UNITS = {"B", "KB", "MB", "GB", "TB", "PB"};
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private ValueFormats() {}

    /** Formats a byte count in decimal units, such as {@code 171.3 GB}. */
    public static String bytes(JsonNode bytes) {
        double value = bytes.asDouble();
        int unit = 0;
        while (value >= 1000 && unit < UNITS.length - 1) {
            value /= 1000;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, UNITS[unit]);
    }

    /** Formats a number of seconds, such as {@code 0.4s}, {@code 5m12s} or {@code 3h20m}. */
    public static String seconds(JsonNode seconds) {
        return seconds(seconds.asDouble());
    }

    static String seconds(double seconds) {
        if (seconds < 60) {
            return String.format(Locale.ROOT, "%.1fs", seconds);
        }
        Duration duration = Duration.ofSeconds(Math.round(seconds));
        if (duration.toHours() == 0) {
            return duration.toMinutes() + "m" + duration.toSecondsPart() + "s";
        }
        return duration.toDays() == 0
                ? duration.toHours() + "h" + duration.toMinutesPart() + "m"
                : duration.toDays() + "d" + duration.toHoursPart() + "h";
    }

    /**
     * Formats a number of milliseconds, such as {@code 3.9ms}. A value of one second or more is formatted as by
     * {@link #seconds(JsonNode)}.
     */
    public static String millis(JsonNode millis) {
        double value = millis.asDouble();
        return value < 1000 ? String.format(Locale.ROOT, "%.1fms", value) : seconds(value / 1000);
    }

    /** Formats a UTC timestamp in the system's time zone. */
    public static String time(JsonNode time) {
        return TIME_FORMAT.format(Instant.parse(time.asText()).atZone(ZoneId.systemDefault()));
    }

    /** Formats an array as a comma-separated list. */
    public static String list(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    }

    /** Formats a boolean as {@code yes} or {@code no}. */
    public static String yesNo(JsonNode value) {
        return value.asBoolean() ? "yes" : "no";
    }

    /**
     * Converts a local time in the format of {@link #time} to an ISO 8601 instant. Returns any other text unchanged.
     */
    public static String toIsoInstant(String text) {
        try {
            return LocalDateTime.parse(text, TIME_FORMAT)
                    .atZone(ZoneId.systemDefault())
                    .toInstant()
                    .toString();
        } catch (DateTimeParseException e) {
            return text;
        }
    }
}
