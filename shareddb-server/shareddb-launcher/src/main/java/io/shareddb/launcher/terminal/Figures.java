package io.shareddb.launcher.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/** Values of the API as people read them. Stateless. */
public final class Figures {
    private static final String[] UNITS = {"B", "KB", "MB", "GB", "TB", "PB"};
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private Figures() {}

    /** Bytes: {@code 171.3 GB}. */
    public static String bytes(JsonNode bytes) {
        double value = bytes.asDouble();
        int unit = 0;
        while (value >= 1000 && unit < UNITS.length - 1) {
            value /= 1000;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, UNITS[unit]);
    }

    /** Seconds: {@code 0.4s}, {@code 5m12s}, {@code 3h20m}. */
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

    /** Milliseconds: {@code 3.9ms}, then as {@link #seconds}. */
    public static String millis(JsonNode millis) {
        double value = millis.asDouble();
        return value < 1000 ? String.format(Locale.ROOT, "%.1fms", value) : seconds(value / 1000);
    }

    /** A time in UTC, in the time zone of who reads it. */
    public static String time(JsonNode time) {
        return TIME.format(Instant.parse(time.asText()).atZone(ZoneId.systemDefault()));
    }

    /** {@code yes} or {@code no}. */
    public static String yes(JsonNode value) {
        return value.asBoolean() ? "yes" : "no";
    }

    /** A time as {@link #time} prints it, in ISO 8601; any other text as it is. */
    public static String withZone(String text) {
        try {
            return LocalDateTime.parse(text, TIME)
                    .atZone(ZoneId.systemDefault())
                    .toInstant()
                    .toString();
        } catch (DateTimeParseException e) {
            return text;
        }
    }
}
