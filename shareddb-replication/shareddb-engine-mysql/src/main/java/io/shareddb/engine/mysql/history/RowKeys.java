package io.shareddb.engine.mysql.history;

import io.netty.util.NetUtil;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats primary keys as text. The column values are joined with commas, and binary values are encoded in Base64.
 * Stateless.
 */
final class RowKeys {
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private RowKeys() {}

    /** Returns the primary key of {@code row}, or an empty string if the table has no primary key. */
    static String format(TableMapEvent table, List<@Nullable Object> row) {
        StringJoiner key = new StringJoiner(",");
        for (int column : table.key()) {
            key.add(format(row.get(column)));
        }
        return key.toString();
    }

    private static String format(@Nullable Object value) {
        if (value instanceof Bytes bytes) {
            return Base64.getEncoder().encodeToString(bytes.toByteArray());
        }
        return value instanceof BigDecimal number ? number.toPlainString() : String.valueOf(value);
    }

    /**
     * Returns the forms in which a user's {@code key} may appear in the binlog, which stores UUIDs and IP addresses as
     * bytes.
     */
    static List<String> representations(String key) {
        String withBinaryUuids = UUID_TEXT
                .matcher(key)
                .replaceAll(match -> format(Bytes.hex(match.group().replace("-", ""))));
        String withBinaryAddresses = Stream.of(withBinaryUuids.split(",", -1))
                .map(RowKeys::addressAsBytes)
                .collect(Collectors.joining(","));
        return Stream.of(key, withBinaryUuids, withBinaryAddresses).distinct().toList();
    }

    private static String addressAsBytes(String value) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(value);
        return address == null ? value : format(Bytes.of(address));
    }
}
