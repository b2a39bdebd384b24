package io.shareddb.proxy.mysql.accounts;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Set;

/**
 * The host part of an account, interpreted as by an engine that does not resolve host names. It is an address, a
 * pattern with {@code %} and {@code _}, {@code address/netmask}, {@code address/bits}, or {@code localhost} for the
 * engine's own machine. Other host names match no client. Immutable.
 */
record HostPattern(String text) {
    private static final String LOCAL = "localhost";
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1");

    /** Returns whether the pattern matches only the engine's own machine. */
    boolean isLocal() {
        return text.equalsIgnoreCase(LOCAL);
    }

    /** Returns whether the pattern matches a client from {@code address}. */
    boolean matches(InetAddress address) {
        if (text.isEmpty() || text.equals("%")) {
            return true;
        }
        if (isLocal()) {
            return LOOPBACK.contains(NetUtil.toAddressString(address));
        }
        int slash = text.indexOf('/');
        if (slash >= 0) {
            return inNetwork(address, text.substring(0, slash), text.substring(slash + 1));
        }
        return like(text.toLowerCase(Locale.ROOT), NetUtil.toAddressString(address), 0, 0);
    }

    /**
     * Returns the rank in the engines' sort order; a higher rank matches first. Exact addresses and names rank highest,
     * followed by networks, and then by patterns in order of the longest prefix before a wildcard. A pattern for any
     * host ranks lowest.
     */
    int specificity() {
        if (text.isEmpty()) {
            return 0;
        }
        int slash = text.indexOf('/');
        if (slash >= 0) {
            return text.indexOf('.', slash) >= 0 ? 1000 : 1001;
        }
        for (int i = 0; i < text.length(); i++) {
            if (isWildcard(text.charAt(i))) {
                return i + 1;
            }
        }
        return 1002;
    }

    private static boolean isWildcard(char character) {
        return character == '%' || character == '_';
    }

    private static boolean inNetwork(InetAddress address, String network, String mask) {
        byte[] addressBytes = address.getAddress();
        byte[] networkBytes = parseAddress(network);
        if (networkBytes.length != addressBytes.length) {
            return false;
        }
        byte[] maskBytes = mask.indexOf('.') >= 0 ? parseAddress(mask) : prefixMask(mask, networkBytes.length);
        if (maskBytes.length != networkBytes.length) {
            return false;
        }
        for (int i = 0; i < networkBytes.length; i++) {
            // As in the engines, a network with bits set outside its mask matches no address.
            if ((addressBytes[i] & maskBytes[i]) != networkBytes[i]) {
                return false;
            }
        }
        return true;
    }

    /** Parses an IP address. Returns an empty array if it is invalid. */
    private static byte[] parseAddress(String address) {
        byte[] parsed = NetUtil.createByteArrayFromIpAddressString(address);
        return parsed == null ? new byte[0] : parsed;
    }

    private static byte[] prefixMask(String digits, int length) {
        if (digits.isEmpty() || digits.length() > 3 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return new byte[0];
        }
        int remainingBits = Integer.parseInt(digits);
        if (remainingBits > length * 8) {
            return new byte[0];
        }
        byte[] mask = new byte[length];
        for (int i = 0; i < length; i++, remainingBits -= 8) {
            mask[i] = (byte) (remainingBits >= 8 ? 0xff : remainingBits <= 0 ? 0 : 0xff << (8 - remainingBits));
        }
        return mask;
    }

    /** Matches like SQL's {@code LIKE}, starting at the given offsets. */
    private static boolean like(String pattern, String value, int patternOffset, int valueOffset) {
        int p = patternOffset;
        int v = valueOffset;
        while (p < pattern.length()) {
            char expected = pattern.charAt(p);
            if (expected == '%') {
                for (int rest = v; rest <= value.length(); rest++) {
                    if (like(pattern, value, p + 1, rest)) {
                        return true;
                    }
                }
                return false;
            }
            if (expected == '\\' && p + 1 < pattern.length()) {
                expected = pattern.charAt(++p);
            } else if (expected == '_') {
                expected = v < value.length() ? value.charAt(v) : expected;
            }
            if (v >= value.length() || value.charAt(v) != expected) {
                return false;
            }
            p++;
            v++;
        }
        return v == value.length();
    }
}
