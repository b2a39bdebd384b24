package io.shareddb.api.admin.access;

import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Proves that a client on a node's machine may read the node's directory, and so may do everything: a random token in a
 * file for the node's user alone, another one at each start. Immutable, thread-safe.
 *
 * <pre>local-PORT-RANDOM</pre>
 *
 * <p>A node tells clients of its machine where the file is when it refuses them. The port is part of the token so that
 * another server cannot have it: clients send it to that port alone.
 *
 * @param text what clients send as a bearer token
 * @param file where it is
 */
public record LocalToken(String text, Path file) {
    static final String PREFIX = "local-";
    private static final String SCHEME = "Shareddb-Local";
    private static final Pattern CHALLENGE = Pattern.compile(SCHEME + " file=\"([^\"]+)\"");
    private static final Pattern TEXT = Pattern.compile(PREFIX + "([0-9]+)-[A-Za-z0-9_-]{43}");
    private static final int RANDOM_BYTES = 32;

    /** Makes a new one for the management API on {@code port} and writes it to {@code file}. */
    public static LocalToken make(Path file, int port) throws IOException {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String text =
                PREFIX + port + "-" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        DurableFiles.write(file, text + "\n");
        return new LocalToken(text, file.toAbsolutePath());
    }

    public boolean matches(String shown) {
        return MessageDigest.isEqual(text.getBytes(StandardCharsets.UTF_8), shown.getBytes(StandardCharsets.UTF_8));
    }

    /** For {@code WWW-Authenticate}: where a client finds it. */
    public String challenge() {
        return SCHEME + " file=\"" + file.toUri().toASCIIString() + "\"";
    }

    /** The file that a node names in {@code refusal}; empty if it names none. */
    static Optional<Path> fileIn(HttpResponse<?> refusal) {
        for (String challenge : refusal.headers().allValues("WWW-Authenticate")) {
            Matcher found = CHALLENGE.matcher(challenge);
            if (found.find()) {
                try {
                    return Optional.of(Path.of(URI.create(found.group(1))));
                } catch (IllegalArgumentException e) {
                    return Optional.empty(); // no node
                }
            }
        }
        return Optional.empty();
    }

    /**
     * The token in {@code file}, if it is one for the server at {@code url}.
     *
     * @throws IOException if the file cannot be read
     */
    public static Optional<String> read(Path file, URI url) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        Matcher token = TEXT.matcher(text);
        return token.matches() && token.group(1).equals(String.valueOf(url.getPort()))
                ? Optional.of(text)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "LocalToken[" + file + "]";
    }
}
