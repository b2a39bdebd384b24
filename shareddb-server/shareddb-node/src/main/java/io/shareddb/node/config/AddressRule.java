package io.shareddb.node.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the syntax of the elements of {@code ALLOWED_CLIENTS}. Stateless. */
final class AddressRule {
    private static final Pattern IPV4 =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})(?:/(\\d{1,2}))?");
    private static final Pattern HOST_NAME = Pattern.compile("[a-zA-Z0-9_-]*[a-zA-Z][a-zA-Z0-9_.-]*");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*(?:/(\\d{1,3}))?");

    private AddressRule() {}

    /**
     * Returns {@code text} if it is an IP address or a network.
     *
     * @throws IllegalArgumentException otherwise; the message describes the expected syntax
     */
    static String validate(String text) {
        Matcher ipv4 = IPV4.matcher(text);
        Matcher ipv6 = IPV6.matcher(text);
        boolean valid = ipv4.matches() ? isValidIpv4(ipv4) : ipv6.matches() && isAtMost(ipv6.group(1), 128);
        if (!valid) {
            String expected = "an address such as 192.0.2.7 or 2001:db8::7, or a network such as 192.0.2.0/24";
            throw new IllegalArgumentException(
                    HOST_NAME.matcher(text).matches()
                            ? expected + "; host names are not accepted, because the owner of a name could grant access"
                                    + " to any address"
                            : expected);
        }
        return text;
    }

    private static boolean isValidIpv4(Matcher matcher) {
        for (int i = 1; i <= 4; i++) {
            if (!isAtMost(matcher.group(i), 255)) {
                return false;
            }
        }
        return isAtMost(matcher.group(5), 32);
    }

    private static boolean isAtMost(@org.jspecify.annotations.Nullable String number, int max) {
        return number == null || Integer.parseInt(number) <= max;
    }
}
