package io.shareddb.replication.history;

import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Primary keys as text: their values joined by commas, bytes in Base64. Stateless. */
public final class RowKeys {
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private RowKeys() {}

    /** The key of {@code row}; empty if its table has none. */
    public static String text(TableMapEvent table, List<@Nullable Object> row) {
        StringJoiner key = new StringJoiner(",");
        for (int column : table.key()) {
            key.add(text(row.get(column)));
        }
        return key.toString();
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Bytes bytes) {
            return Base64.getEncoder().encodeToString(bytes.toByteArray());
        }
        return value instanceof BigDecimal number ? number.toPlainString() : String.valueOf(value);
    }

    /** The texts that a user's {@code key} may stand for: binlogs hold a UUID as bytes. */
    static List<String> spellings(String key) {
        String binary = UUID_TEXT
                .matcher(key)
                .replaceAll(found -> text(Bytes.hex(found.group().replace("-", ""))));
        return binary.equals(key) ? List.of(key) : List.of(key, binary);
    }
}
