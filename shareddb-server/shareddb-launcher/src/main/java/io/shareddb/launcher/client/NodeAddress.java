package io.shareddb.launcher.client;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Set;

/**
 * The URL of a node, and the credentials for it.
 *
 * @param url the base URL; trailing slashes are removed
 * @param authorization the value of the {@code Authorization} header, or an empty string for none; never logged
 */
public record NodeAddress(String url, String authorization) {
    private static final Set<String> LOOPBACK_HOSTS = Set.of("127.0.0.1", "localhost", "[::1]");

    /**
     * Validates the URL.
     *
     * @throws IllegalArgumentException if {@code url} is invalid, or would carry a secret in plain text
     */
    public NodeAddress {
        URI parsed = parse(url);
        String scheme = String.valueOf(parsed.getScheme()).toLowerCase(Locale.ROOT);
        if (parsed.getHost() == null || !Set.of("http", "https").contains(scheme)) {
            throw new IllegalArgumentException(url + " (expected: http://HOST:PORT or https://HOST:PORT)");
        }
        if (!authorization.isEmpty() && scheme.equals("http") && !LOOPBACK_HOSTS.contains(parsed.getHost())) {
            throw new IllegalArgumentException(
                    url + " (expected: an https URL or a tunnel to 127.0.0.1, because plain HTTP would expose the"
                            + " password or API token)");
        }
        url = url.replaceAll("/+$", "");
    }

    private static URI parse(String url) {
        try {
            return URI.create(url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(url + " (expected: http://HOST:PORT or https://HOST:PORT)", e);
        }
    }

    public static String bearerAuthorization(String token) {
        return "Bearer " + token;
    }

    public static String basicAuthorization(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return url;
    }
}
