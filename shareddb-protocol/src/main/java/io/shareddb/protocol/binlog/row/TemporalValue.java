package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Converts dates and times from the engines' storage format to the text that the engines display. The parameter
 * {@code digits} is the fractional seconds precision, 0 to 6. Stateless.
 */
final class TemporalValue {
    private static final long DATETIME_BIAS = 1L << 39;
    private static final int TIME_BIAS = 1 << 23;

    private TemporalValue() {}

    static String date(ByteBuf row) {
        int value = Fields.readInt3(row);
        return formatDate(value >> 9, value >> 5 & 15, value & 31);
    }

    static String datetime(ByteBuf row, int digits) {
        long value = readBigEndian(row, 5) - DATETIME_BIAS;
        long months = value >> 22 & 0x1ffff;
        return formatDate(months / 13, months % 13, value >> 17 & 31) + " "
                + formatTime(value >> 12 & 31, value >> 6 & 63, value & 63)
                + formatFraction(toMicros(readBigEndian(row, (digits + 1) / 2), digits), digits);
    }

    static String timestamp(ByteBuf row, int digits) {
        long seconds = readBigEndian(row, 4);
        int micros = toMicros(readBigEndian(row, (digits + 1) / 2), digits);
        return (seconds == 0 && micros == 0 ? "0000-00-00 00:00:00" : formatUtc(seconds))
                + formatFraction(micros, digits);
    }

    /**
     * Reads a {@code TIME}. A negative time is stored as the complement of the entire value, including the fraction.
     */
    static String time(ByteBuf row, int digits) {
        int fractionBytes = (digits + 1) / 2;
        long value = readBigEndian(row, 3 + fractionBytes) - ((long) TIME_BIAS << (8 * fractionBytes));
        long absolute = Math.abs(value);
        long seconds = absolute >> (8 * fractionBytes);
        long storedFraction = absolute & ((1L << (8 * fractionBytes)) - 1);
        return (value < 0 ? "-" : "")
                + formatTime(seconds >> 12 & 1023, seconds >> 6 & 63, seconds & 63)
                + formatFraction(toMicros(storedFraction, digits), digits);
    }

    /** Reads a {@code TIME} in the legacy format without fractional seconds. */
    static String legacyTime(ByteBuf row) {
        int value = Fields.readInt3(row) << 8 >> 8;
        int absolute = Math.abs(value);
        return (value < 0 ? "-" : "") + formatTime(absolute / 10_000, absolute / 100 % 100, absolute % 100);
    }

    /** Reads a {@code DATETIME} in the legacy format without fractional seconds. */
    static String legacyDatetime(ByteBuf row) {
        long value = Fields.readInt8(row);
        long date = value / 1_000_000;
        long time = value % 1_000_000;
        return formatDate(date / 10_000, date / 100 % 100, date % 100) + " "
                + formatTime(time / 10_000, time / 100 % 100, time % 100);
    }

    /** Reads a {@code TIMESTAMP} in the legacy format without fractional seconds. */
    static String legacyTimestamp(ByteBuf row) {
        long seconds = Fields.readInt4(row);
        return seconds == 0 ? "0000-00-00 00:00:00" : formatUtc(seconds);
    }

    private static String formatUtc(long seconds) {
        LocalDateTime time = LocalDateTime.ofInstant(Instant.ofEpochSecond(seconds), ZoneOffset.UTC);
        return formatDate(time.getYear(), time.getMonthValue(), time.getDayOfMonth()) + " "
                + formatTime(time.getHour(), time.getMinute(), time.getSecond());
    }

    /** Converts a stored fraction to microseconds. The format uses one byte per two digits. */
    private static int toMicros(long stored, int digits) {
        return (int) stored
                * switch ((digits + 1) / 2) {
                    case 1 -> 10_000;
                    case 2 -> 100;
                    default -> 1;
                };
    }

    private static String formatFraction(int micros, int digits) {
        return digits == 0 ? "" : "." + padded(micros, 6).substring(0, digits);
    }

    private static long readBigEndian(ByteBuf row, int bytes) {
        Fields.require(row, bytes);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | row.readUnsignedByte();
        }
        return value;
    }

    private static String formatDate(long year, long month, long day) {
        return padded(year, 4) + "-" + padded(month, 2) + "-" + padded(day, 2);
    }

    private static String formatTime(long hours, long minutes, long seconds) {
        return padded(hours, 2) + ":" + padded(minutes, 2) + ":" + padded(seconds, 2);
    }

    /** Avoids {@link String#format}, which would take longer than the rest of a row. */
    private static String padded(long value, int digits) {
        String text = Long.toString(value);
        return text.length() >= digits ? text : "0".repeat(digits - text.length()) + text;
    }
}
